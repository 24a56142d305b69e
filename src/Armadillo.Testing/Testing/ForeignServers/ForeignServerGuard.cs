using System.Collections.Immutable;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Native;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.ForeignServers;

/// <summary>
/// The rule for every socket of the test process. While a fixture provides a product, the default port and socket of that product and the
/// addresses that applications have configured for it are refused, unless a topology has them or a fixture allows them.
/// </summary>
/// <remarks>The state is static because sockets belong to no service container.</remarks>
internal static class ForeignServerGuard
{
    private static ImmutableList<FixtureGuard> _fixtures = [];

    public static RefusedConnections Refused { get; } = new();

    public static void Add(FixtureGuard fixture)
    {
        ImmutableInterlocked.Update(ref _fixtures, all => all.Contains(fixture) ? all : all.Add(fixture));
        ConnectionListener.ListenToSockets();
    }

    public static void Remove(FixtureGuard fixture) => ImmutableInterlocked.Update(ref _fixtures, all => all.Remove(fixture));

    /// <summary>Returns whether an address belongs to a topology of this process, or to an existing server that one has used.</summary>
    public static bool IsOfTopology(HostAndPort address)
    {
        if (address.IsPath)
        {
            return TopologyPorts.HasSocket(address.Host);
        }

        return TopologyPorts.Find(address.Port!.Value)?.Instances.Any(instance => FixtureServer.IsAt(instance, address)) is true
            || TopologyPorts.ExistingServers.Any(server => new HostAndPort(server.IdnHost, server.Port).Admits(address));
    }

    /// <summary>Judges an address to which a socket is about to connect, and keeps a refusal for the tests.</summary>
    /// <returns>The reason for the refusal; null if the socket may connect.</returns>
    public static string? Check(HostAndPort address)
    {
        var fixtures = _fixtures;
        if (IsOfTopology(address) || fixtures.Exists(fixture => fixture.Allows(address)))
        {
            return null;
        }

        var test = LocalFailurePoints.Current?.RunningTest;
        var (guard, found) = fixtures.OrderByDescending(fixture => fixture.IsUsedBy(test))
            .Select(fixture => (Guard: fixture, Refusal: fixture.FindRefusal(address))).FirstOrDefault(pair => pair.Refusal is not null);
        var refusal = found ?? UnstartedFixtures.FindRefusal(address);

        // Without a server at the address, the refusal changes nothing.
        if (refusal is not null && !address.IsClosed())
        {
            Refused.Add(refusal, test);

            // No test may follow, as after a failed start or a failed constructor.
            if (guard is null)
            {
                ConsoleLine.WriteAlways($"[armadillo] warning: {refusal.Message}");
            }
            else if (test is null)
            {
                guard.Warn(refusal.Message);
            }
        }

        return refusal?.Message;
    }
}
