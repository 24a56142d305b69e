namespace Armadillo.Testing.MongoDb;

/// <summary>
/// A running MongoDB server or replica set. A test that asks for a <see cref="TestMongoDb"/> has the server to itself, and is followed by
/// a reset. Classes run in parallel on a pool of servers.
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
