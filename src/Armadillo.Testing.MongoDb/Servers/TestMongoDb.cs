using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.MongoDb;

/// <summary>
/// The main database of a MongoDB server that one test has to itself. It has the documents and indexes of the baseline, and all databases
/// are reset after the test.
/// </summary>
public sealed class TestMongoDb : IRecordableResource
{
    private readonly IReadOnlyList<Instance> _members;

    internal TestMongoDb(MongoDbServer server, string connectionString)
    {
        Name = server.Instance.Access["database"];
        ConnectionString = connectionString;
        FailurePoints = server.Members.GetFailurePoints(Name);
        _members = server.Members;
        Owner = connectionString == server.OwnerConnectionString ? this : new TestMongoDb(server, server.OwnerConnectionString);
    }

    /// <summary>The name of the database, for <c>GetDatabase</c>.</summary>
    public string Name { get; }

    /// <summary>The connection string that names this database.</summary>
    public string ConnectionString { get; }

    /// <summary>This database as <c>root</c>, to arrange and check what the roles of an <c>ApplicationUser</c> do not allow.</summary>
    public TestMongoDb Owner { get; }

    /// <summary>
    /// The failure points that delay, pause or disconnect the commands for this database alone, on all members. The fixture needs
    /// <c>[ObserveConnections]</c>.
    /// </summary>
    public FailurePointSet FailurePoints { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => _members;

    string IRecordableResource.RecordedDatabase => Name;
}
