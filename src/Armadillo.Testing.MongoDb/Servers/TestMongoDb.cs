using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb;

/// <summary>An empty database that belongs to one test. Tests that ask for one run in parallel on the same server.</summary>
public sealed class TestMongoDb : IRecordableResource
{
    private readonly IReadOnlyList<Instance> _members;

    internal TestMongoDb(string name, string connectionString, IReadOnlyList<Instance> members)
    {
        Name = name;
        ConnectionString = connectionString;
        FailurePoints = members.GetFailurePoints(name);
        _members = members;
    }

    /// <summary>The name of the database, for <c>GetDatabase</c>.</summary>
    public string Name { get; }

    /// <summary>The connection string that names this database.</summary>
    public string ConnectionString { get; }

    /// <summary>
    /// The failure points that delay, pause or disconnect the commands for this database alone, on all members. Tests that set them still
    /// run in parallel. The fixture needs <c>[ObserveConnections]</c>.
    /// </summary>
    public FailurePointSet FailurePoints { get; }

    /// <summary>The position of the oplog before the test; null if nothing checks what it writes elsewhere.</summary>
    internal BsonValue? OplogPosition { get; init; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => _members;

    string IRecordableResource.RecordedDatabase => Name;
}
