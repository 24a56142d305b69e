using System.Collections.Concurrent;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>Decides what an omitted database means. The library's own work always names its database, and never asks here.</summary>
/// <param name="mainDatabase">The database of the spec.</param>
/// <param name="listServers">Returns the servers of the topology. A test may have its database on another one.</param>
internal sealed class DefaultDatabase(string mainDatabase, Func<IEnumerable<Instance>> listServers)
{
    /// <summary>The names of the databases that running tests have on the topology.</summary>
    public ConcurrentDictionary<string, bool> OfAllTests { get; } = [];

    /// <summary>The databases that the calling test has on the topology; none outside of tests.</summary>
    public IReadOnlyList<TestDatabase> OfTest =>
        [.. (ResourceOwner.Current?.Resources ?? []).OfType<TestDatabase>().Where(own => own.Servers.Intersect(listServers()).Any())];

    /// <summary>Returns the named database, or else that of the calling test, or else the main one.</summary>
    /// <exception cref="ArgumentException">The name is empty, or is omitted where it could mean several databases.</exception>
    public string Resolve(string? database)
    {
        if (database is not null)
        {
            ArgumentException.ThrowIfNullOrEmpty(database);
            return database;
        }

        if (ResourceOwner.Current is null && !OfAllTests.IsEmpty)
        {
            throw new ArgumentException(
                $"A running test has a {nameof(TestDatabase)}, but this call belongs to no test, as in a task without its context. "
                + $"Pass the Name of that database, or \"{mainDatabase}\", as the argument 'database', or begin the path with /_db/NAME.",
                nameof(database));
        }

        return OfTest switch
        {
            [] => mainDatabase,
            [var only] => only.Name,
            var several => throw new ArgumentException(
                $"The test has {several.Count} databases. Pass the Name of one {nameof(TestDatabase)} as the argument 'database', "
                + "or begin the path of a request with /_db/NAME.",
                nameof(database)),
        };
    }
}
