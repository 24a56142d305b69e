using Armadillo.Testing;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RabbitMq;
using MySqlConnector;
using Xunit;

public sealed class Orders : TopologyFixture<MariaDbSpec>
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        spec with { Migrations = [SqlMigration.FromSql("CREATE TABLE orders AS SELECT 'tea' AS product")] };
}

public sealed class OrderTests(TestMariaDb database) : IClassFixture<Orders>
{
    [Fact]
    public async Task The_database_is_migrated()
    {
        await using var connection = new MySqlConnection(database.ConnectionString);
        await connection.OpenAsync();
        await using var query = new MySqlCommand("SELECT product FROM orders", connection);

        Assert.Equal("tea", await query.ExecuteScalarAsync());
    }
}

// Was written before the base class had members with these names, and must still compile without a warning.
public sealed class Broker : TopologyFixture<RabbitMqSpec>
{
    public string InitialSpec => "of its own";

    public Task ResetAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}

public sealed class QueueTests(TestVirtualHost host) : IClassFixture<Broker>
{
    [Fact]
    public async Task The_virtual_host_has_no_queues() => Assert.Empty(await host.GetQueueLengthsAsync());
}

// Without a server, which not every machine can install.
public sealed class DocumentTests
{
    [Fact]
    public void The_kit_has_its_BSON_library() => Assert.Equal("enable, once", CommandFailure.Error(1, "insert").Once().ToString());
}
