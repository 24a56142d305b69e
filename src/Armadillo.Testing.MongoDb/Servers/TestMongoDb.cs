namespace Armadillo.Testing.MongoDb;

/// <summary>An empty database that belongs to one test. Tests that ask for one run in parallel on the same server.</summary>
public sealed class TestMongoDb
{
    internal TestMongoDb(string name, string connectionString) => (Name, ConnectionString) = (name, connectionString);

    /// <summary>The name of the database, for <c>GetDatabase</c>.</summary>
    public string Name { get; }

    /// <summary>The connection string that names this database.</summary>
    public string ConnectionString { get; }
}
