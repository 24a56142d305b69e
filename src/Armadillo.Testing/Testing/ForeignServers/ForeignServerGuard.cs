using System.Collections.Concurrent;
using System.Collections.Immutable;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.ForeignServers;

/// <summary>
/// The rule for every socket of the test process. While a fixture provides a product, the default port of that product and the addresses
/// that applications have configured for it are refused, unless a topology has them or a fixture allows them.
/// </summary>
/// <remarks>The state is static because sockets belong to no service container.</remarks>
internal static class ForeignServerGuard
{
    private static readonly ConcurrentDictionary<Finding, bool> _findings = [];
    private static ImmutableList<FixtureGuard> _fixtures = [];

    public static void Add(FixtureGuard fixture)
    {
        ImmutableInterlocked.Update(ref _fixtures, all => all.Contains(fixture) ? all : all.Add(fixture));
        ConnectionListener.ListenToSockets();
    }

    public static void Remove(FixtureGuard fixture) => ImmutableInterlocked.Update(ref _fixtures, all => all.Remove(fixture));

    /// <summary>Returns whether an address belongs to a topology of this process, or to an existing server that one has used.</summary>
    public static bool IsOfTopology(HostAndPort address) =>
        TopologyPorts.Find(address.Port!.Value)?.Instances.Any(instance => FixtureServer.IsAt(instance, address)) is true
        || TopologyPorts.ExistingServers.Any(server => new HostAndPort(server.IdnHost, server.Port).Admits(address));

    /// <summary>Judges an address to which a socket is about to connect, and keeps a refusal for a test.</summary>
    /// <returns>The reason for the refusal; null if the socket may connect.</returns>
    public static string? Check(HostAndPort address)
    {
        var fixtures = _fixtures;
        if (fixtures.IsEmpty || IsOfTopology(address) || fixtures.Exists(fixture => fixture.Allows(address)))
        {
            return null;
        }

        var test = LocalFailurePoints.Current?.RunningTest;
        foreach (var fixture in fixtures.OrderByDescending(fixture => fixture.IsUsedBy(test)))
        {
            if (fixture.FindRefusal(address) is { } refusal)
            {
                _findings.TryAdd(new Finding(refusal, fixture.IsUsedBy(test) ? test : null), true);
                fixture.Warn(refusal.Message);
                return refusal.Message;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the refusals that fail a test, because a driver may hide them: those of its own code, and those that no running test of a
    /// fixture has caused. Each is returned once.
    /// </summary>
    public static List<string> TakeFindings(object test, FixtureGuard fixture) =>
    [
        .. from finding in _findings.Keys
           where finding.Test is null ? fixture.Provides(finding.Refusal.Product) : finding.Test == test
           where _findings.TryRemove(finding, out _)
           select finding.Refusal.Message,
    ];

    private sealed record Finding(Refusal Refusal, object? Test);
}

/// <summary>Why a socket must not connect.</summary>
/// <param name="Product">The name of the product to which the address leads.</param>
/// <param name="Message">The cause and the remedy.</param>
internal sealed record Refusal(string Product, string Message);
