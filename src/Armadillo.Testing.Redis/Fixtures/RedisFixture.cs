namespace Armadillo.Testing.Redis;

/// <summary>
/// A running Redis server. Test classes that ask for a <see cref="TestRedis"/> get one for each test, and run on the server in
/// parallel. Fixtures with equal specs share one server.
/// </summary>
/// <example>
/// <code>
/// public sealed class SessionTests(TestRedis redis) : IClassFixture&lt;RedisFixture&gt;
/// </code>
/// </example>
public class RedisFixture : TopologyFixture<RedisSpec>
{
    /// <summary>Creates the fixture. Called by the test framework.</summary>
    public RedisFixture()
    {
    }

    /// <summary>The running server.</summary>
    public RedisServer Server => GetServer<RedisServer>();

    /// <inheritdoc cref="RedisServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;
}
