namespace Armadillo.Testing.Redis;

/// <summary>
/// A running Redis server. A test that asks for a <see cref="TestRedis"/> has the server to itself, and is followed by a reset. Classes
/// run in parallel on a pool of servers.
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
