namespace Armadillo.Testing.RabbitMq;

/// <summary>
/// A running RabbitMQ server. Test classes that ask for a <see cref="TestVirtualHost"/> get one for each test, and run on the server in
/// parallel. Fixtures with equal specs share a pool of servers.
/// </summary>
/// <example>
/// <code>
/// public sealed class OrderTests(TestVirtualHost virtualHost) : IClassFixture&lt;RabbitMqFixture&gt;
/// </code>
/// </example>
public class RabbitMqFixture : TopologyFixture<RabbitMqSpec>
{
    /// <summary>Creates the fixture. Called by the test framework.</summary>
    public RabbitMqFixture()
    {
    }

    /// <summary>The running server.</summary>
    public RabbitMqServer Server => GetServer<RabbitMqServer>();

    /// <inheritdoc cref="RabbitMqServer.ConnectionString"/>
    public string ConnectionString => Server.ConnectionString;
}
