namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Decides where the databases of a dump go.</summary>
internal static class DumpedDatabases
{
    /// <summary>Returns whether a database holds the state of a server, such as its users, rather than data.</summary>
    public static bool IsOfServer(string database) => database is "admin" or "config" or "local" or "";

    /// <summary>Returns the new name of each database with data. An only one becomes the main database.</summary>
    /// <param name="databases">Those of the dump.</param>
    /// <param name="main">The main database.</param>
    /// <param name="dump">The name of the dump, for the message.</param>
    public static Dictionary<string, string> Map(IEnumerable<string> databases, string main, string dump)
    {
        var names = databases.Where(name => !IsOfServer(name)).Distinct().Order(StringComparer.Ordinal).ToList();
        if (names.Count > 1 && !names.Contains(main))
        {
            throw new MigrationException($"{dump} has the databases {string.Join(", ", names)}, but the tests use {main}. "
                + "Set Database in the spec to one of them.");
        }

        return names.ToDictionary(name => name, name => names.Count == 1 ? main : name);
    }
}
