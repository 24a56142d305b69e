namespace Armadillo.Testing.MongoDb;

/// <summary>
/// A running MongoDB server or replica set. Test classes that ask for a <see cref="TestMongoDb"/> get one for each test, and run on the
/// server in parallel. Fixtures with equal specs share one server.
/// </summary>
public class MongoDbFixture : TopologyFixture<MongoDbSpec>
{
    /// <summary>Creates the fixture. Called by the test framework.</summary>
    public MongoDbFixture()
    {
    }

    /// <summary>The running server.</summary>
    public MongoDbServer Server => GetServer<MongoDbServer>();

    /// <inheritdoc cref="MongoDbServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;
}
