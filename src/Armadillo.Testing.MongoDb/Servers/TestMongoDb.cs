using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.MongoDb;

/// <summary>An empty database that belongs to one test. Tests that ask for one run in parallel on the same server.</summary>
public sealed class TestMongoDb
{
    internal TestMongoDb(string name, string connectionString, FailurePointSet failurePoints) =>
        (Name, ConnectionString, FailurePoints) = (name, connectionString, failurePoints);

    /// <summary>The name of the database, for <c>GetDatabase</c>.</summary>
    public string Name { get; }

    /// <summary>The connection string that names this database.</summary>
    public string ConnectionString { get; }

    /// <summary>
    /// The failure points that delay, pause or disconnect the commands for this database alone, on all members. Tests that set them still
    /// run in parallel. The fixture needs <c>[ObserveConnections]</c>.
    /// </summary>
    public FailurePointSet FailurePoints { get; }
}
