using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Passes the servers of a disposed fixture on to the next equal one. Both must name the same code as their baseline application,
/// the servers must hold nothing but what that code has written, and no client of the earlier fixture may be left.
/// </summary>
internal static class ServerHandover
{
    /// <summary>Returns whether code depends on no object, such as its fixture or the fixtures of other servers.</summary>
    public static bool CapturesNothing(Delegate code)
    {
        if (!code.HasSingleTarget)
        {
            return false;
        }

        // The compiler makes a lambda without captures a method of an object without fields.
        return code.Target?.GetType() is not { } type || (type.IsDefined(typeof(CompilerGeneratedAttribute))
            && type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length == 0);
    }

    /// <summary>Returns whether the next fixture may get the servers.</summary>
    public static bool CanBeKept(TestBed testBed) =>
        testBed is { UnusableReason: null, NeedsReplacement: false, CanBeReplaced: true }
        && !SetUpData.Of(testBed).HasSaved && GetBaseline(testBed) is { HasOnlyFixtureData: true, HasOnlyOwnKitServers: true } baseline
        && !baseline.Servers.Any(server => server.HasKeptObjects);

    /// <summary>Returns servers that are exactly at their baseline; null when there are none.</summary>
    public static async Task<TestBed?> TakeAsync(SharedTestBeds testBeds, FixtureIdentity identity, CancellationToken cancellationToken)
    {
        if (testBeds.TakeKept(identity) is not { } testBed)
        {
            return null;
        }

        var isAtBaseline = false;
        try
        {
            var baseline = GetBaseline(testBed);
            isAtBaseline = !await MayHaveClientsAsync(baseline, cancellationToken).ConfigureAwait(false)
                && await baseline.IsUntouchedAsync(cancellationToken).ConfigureAwait(false);
            baseline.MakeProvisional(hasOnlyFixtureData: true);
        }
        finally
        {
            if (!isAtBaseline)
            {
                await testBeds.DiscardAsync(testBed).ConfigureAwait(false);
            }
        }

        return isAtBaseline ? testBed : null;
    }

    private static Task<bool> MayHaveClientsAsync(TopologyBaseline baseline, CancellationToken cancellationToken)
    {
        // A connection that waits in a pool belongs to nobody.
        ConnectionPools.ClearCheckedPools();
        foreach (var server in baseline.Servers)
        {
            server.ClosePooledConnections();
        }

        return baseline.Topology.Activity.MayHaveClientsAsync(cancellationToken);
    }

    private static TopologyBaseline GetBaseline(TestBed testBed) =>
        testBed.Services.GetRequiredService<BaselineStore>().Get(testBed.Topology);
}
