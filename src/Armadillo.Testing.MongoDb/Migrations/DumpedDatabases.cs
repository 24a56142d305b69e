namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Decides where the databases of all dumps go. An only one becomes the main database, and several keep their names.</summary>
internal sealed class DumpedDatabases
{
    private readonly string _main;
    private readonly List<string> _names;

    /// <exception cref="MigrationException">There are several, and none is the main database.</exception>
    public DumpedDatabases(IEnumerable<string> names, string main)
    {
        _main = main;
        _names = [.. names.Where(name => !IsOfServer(name)).Distinct().Order(StringComparer.Ordinal)];
        if (_names.Count > 1 && !_names.Contains(main))
        {
            throw new MigrationException($"The dumps have the databases {string.Join(", ", _names)}, but the tests use {main}. Set "
                + "Database in the spec to one of them. To merge BSON files in the main database, list them with MongoMigration.FromFile.");
        }
    }

    /// <summary>The dumped database that becomes the main one under another name; null for none.</summary>
    public string? Renamed => _names is [var only] && only != _main ? only : null;

    /// <summary>Returns whether a database holds the state of a server, such as its users, rather than data.</summary>
    public static bool IsOfServer(string database) => database is "admin" or "config" or "local" or "";

    /// <param name="source">A dumped database; null for a file of no dump.</param>
    public string GetTarget(string? source) => source is null || source == Renamed ? _main : source;
}
