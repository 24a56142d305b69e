using System.Net;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Desktop.Scenarios;

public sealed class ReplicatedShop() : WebFixture<Program>(
    new PostgresSpec { Name = "Shop", Replicas = 1 },
    new RedisSpec { Name = "Cache" },
    new RedisSpec { Name = "Copy", ReplicaOf = "Cache" },
    new ClusterSpec { Name = "Library", Agents = 1, DbServers = 1 });

public sealed class PooledShop : PostgresFixture
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };
}

public sealed class PgBouncerScenarios(Postgres.TestDatabase database) : IClassFixture<PooledShop>
{
    [Fact]
    public async Task A_query_passes_through_the_pooler()
    {
        await using var source = NpgsqlDataSource.Create(database.PooledConnectionString);
        await using var command = source.CreateCommand("SELECT 1");

        Assert.Equal(1, await command.ExecuteScalarAsync());
    }
}

/// <summary>Servers that reach each other, behind the links of a web fixture.</summary>
public sealed class SeveralServerScenarios(ReplicatedShop shop, ArangoCluster cluster, IFaults faults)
{
    private PostgresServer Database => shop.GetServer<PostgresServer>();

    [Fact]
    public async Task Replicas_follow_and_clients_keep_their_links()
    {
        var client = shop.CreateClient();
        await Database.Instance.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Deadlock.Once());
        await using var delay = await faults.DelayAsync(Database.Instance.Connections.FromTests(), TimeSpan.FromMilliseconds(1));
        await using var coordinatorDelay = await faults.DelayAsync(cluster.Coordinators[0], TimeSpan.FromMilliseconds(1));

        Assert.Equal(HttpStatusCode.InternalServerError, (await client.PostAsync("/orders", null)).StatusCode);
        var sent = await shop.RecordRequestsAsync(() => client.PostAsync("/orders", null));
        await shop.GetServer<RedisServer>("Cache").ExecuteAsync("SET", "product", "tea");
        await shop.GetServer<RedisServer>("Copy").WaitForCatchUpAsync();
        var role = await cluster.Coordinators[0].HttpClient.GetStringAsync("/_admin/server/role");

        Assert.Single(sent.Where(Requests.Writing("orders")));
        Assert.Equal("tea", await shop.GetServer<RedisServer>("Copy").ExecuteAsync("GET", "product"));
        Assert.Contains("COORDINATOR", role, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Faults_between_servers_and_a_further_server_skip_the_test()
    {
        var (cache, copy) = (shop.GetServer<RedisServer>("Cache").Instance, shop.GetServer<RedisServer>("Copy").Instance);

        await AssertSkipsAsync("from Copy to Cache", faults => faults.BlockAsync(copy, cache));
        await AssertSkipsAsync("from Copy to Cache", faults => faults.BlockAsync(cache));
        await AssertSkipsAsync("select Connections.FromTests()", faults => faults.BlockAsync(Database.Instance));
        await AssertSkipsAsync($"to {cluster.DbServers[0].Instance.Name}", faults => faults.BlockAsync(cluster.DbServers[0]));
        await AssertSkipsAsync("A recording would miss", _ => cluster.DbServers[0].Instance.RecordRequestsAsync(() => Task.CompletedTask));
        await AssertSkipsAsync("cannot join the running containers", _ => cluster.AddDbServerAsync());
    }

    [Fact]
    public async Task The_address_of_a_primary_moves_to_its_only_replica()
    {
        var cache = shop.GetServer<RedisServer>("Cache");

        var successor = await cache.FailOverBehindAddressAsync(keepConnections: true);
        await using var client = await ConnectionMultiplexer.ConnectAsync(cache.ConnectionString);
        await client.GetDatabase().StringSetAsync("product", "coffee");

        Assert.Equal("coffee", await successor.ExecuteAsync("GET", "product"));
    }

    [Fact]
    public async Task The_address_of_a_killed_primary_moves_too()
    {
        await Database.FailOverBehindAddressAsync();

        await using var source = NpgsqlDataSource.Create(Database.ConnectionString);
        await using var command = source.CreateCommand("INSERT INTO orders (product, quantity) VALUES ('tea', 1)");
        Assert.Equal(1, await command.ExecuteNonQueryAsync());
    }

    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public async Task A_changed_schema_is_undone_although_the_data_is_in_the_container(string column)
    {
        await using var source = NpgsqlDataSource.Create(Database.ConnectionString);
        await using var command = source.CreateCommand($"ALTER TABLE orders RENAME product TO {column}");

        await command.ExecuteNonQueryAsync();
        await Database.Replicas[0].WaitForCatchUpAsync();

        Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
    }

    private async Task AssertSkipsAsync(string reason, Func<IFaults, Task> applyAsync)
    {
        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => applyAsync(faults));
        Assert.Contains(reason, skip.Message, StringComparison.Ordinal);
    }
}
