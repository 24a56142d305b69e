using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Passes the servers of a disposed fixture on to the next equal one, with the schema that an application has created on them. Both must
/// have been created by the same code, whose set-up has written nothing.
/// </summary>
internal static class ServerHandover
{
    /// <summary>Names the constructors that are creating a fixture, and the method that has called them.</summary>
    public static string DescribeCreator()
    {
        var names = new List<string>();
        var methods = new StackTrace().GetFrames().Select(frame => frame.GetMethod())
            .SkipWhile(method => method?.DeclaringType?.Assembly == typeof(ServerHandover).Assembly);
        foreach (var method in methods)
        {
            // Reflection calls a constructor in different ways, depending on how often it has done so.
            if (method?.DeclaringType is not { } type || type.Assembly == typeof(object).Assembly)
            {
                break;
            }

            names.Add($"{type.FullName}.{method.Name}");
            if (!method.IsConstructor)
            {
                break;
            }
        }

        return string.Join(' ', names);
    }

    /// <summary>Returns whether the servers are worth keeping.</summary>
    public static bool CanBeKept(TestBed testBed) =>
        testBed is { UnusableReason: null, NeedsReplacement: false, CanBeReplaced: true }
        && GetBaseline(testBed) is { HasStartup: true, HasSetUpData: false };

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
            isAtBaseline = await baseline.IsUntouchedAsync(cancellationToken).ConfigureAwait(false);
            baseline.IsProvisional = true;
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

    private static TopologyBaseline GetBaseline(TestBed testBed) =>
        testBed.Services.GetRequiredService<BaselineStore>().Get(testBed.Topology);
}
