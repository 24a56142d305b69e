using System.Runtime.CompilerServices;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>What is known of a fixture before its spec is.</summary>
/// <param name="Name">The name of the fixture.</param>
/// <param name="ListProducts">Returns the products of its kits.</param>
/// <param name="ListAllowed">Returns the arguments of its calls of <c>AllowForeignServer</c>.</param>
internal sealed record UnstartedFixture(
    string Name, Func<IEnumerable<ServerAddressing>> ListProducts, Func<IReadOnlyList<string>> ListAllowed);

/// <summary>
/// Keeps applications from the default addresses of fixtures that have not started. A factory may start its application in a constructor,
/// before the first test starts the fixture. Other code is not checked yet, because it may be looking for a server to choose as existing.
/// </summary>
internal static class UnstartedFixtures
{
    private static readonly ConditionalWeakTable<object, UnstartedFixture> _fixtures = [];

    /// <param name="owner">Keeps the entry alive.</param>
    /// <param name="fixture">The fixture.</param>
    public static void Add(object owner, UnstartedFixture fixture)
    {
        _fixtures.AddOrUpdate(owner, fixture);
        ConnectionListener.ListenToSockets();
    }

    public static void Remove(object owner) => _fixtures.Remove(owner);

    public static RefusedConnection? FindRefusal(HostAndPort address)
    {
        if (ApplicationThreads.Current is null)
        {
            return null;
        }

        var fixtures = _fixtures.Select(entry => entry.Value).ToList();
        var allowed = fixtures.SelectMany(fixture => fixture.ListAllowed()).Select(HostAndPort.Parse).OfType<HostAndPort>();
        var refusals =
            from fixture in fixtures
            from product in fixture.ListProducts()
            where FixtureGuard.IsDefault(product, address) && !allowed.Any(server => server.Admits(address))
            select new RefusedConnection(product.ProductName, address, FixtureGuard.Describe(fixture.Name, product, $"{address}", null));
        return refusals.FirstOrDefault();
    }
}
