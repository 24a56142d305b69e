using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Examples.ArangoDb.Fixtures;

#region docs/servers/arangodb.md
public sealed class ShopServer() : SingleServerFixture(ArangoMigration.FromFile("products.json"));

public sealed class ProductTests(ShopServer shop) : IClassFixture<ShopServer>
{
    [Theory]
    [InlineData("coffee")]
    [InlineData("milk")]
    public async Task Each_test_finds_only_the_seeded_product(string key)
    {
        await shop.Server.InsertAsync("products", new JsonObject { ["_key"] = key });

        Assert.Equal(2, (await shop.Server.QueryAsync("FOR p IN products RETURN p")).Count);
    }
}

public sealed class LockTests(AgencyFixture agents) : IClassFixture<AgencyFixture>
{
    [Fact]
    public async Task Only_the_first_client_gets_the_lock()
    {
        AgencyPath owner = "service/owner";

        Assert.True(await agents.Agency.WriteAsync([owner.Set("a")], [owner.IsAbsent()]));
        Assert.False(await agents.Agency.WriteAsync([owner.Set("b")], [owner.IsAbsent()]));
    }
}

public sealed class HealthTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task The_cluster_reports_its_database_servers() =>
        Assert.Contains(await cluster.Cluster.GetHealthAsync(), record => record.Id == cluster.DbServers[0].Id);
}
#endregion

#region docs/servers/arangodb.md
public sealed class FailoverCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { DbServers = 3, ResetData = true };
}

[CollectionDefinition("server")]
public sealed class SharedServer : ICollectionFixture<ShopServer>;

[CollectionDefinition("cluster")]
public sealed class SharedCluster : ICollectionFixture<FailoverCluster>;

[Collection("cluster")]
public sealed class ShardFailoverTests(ArangoCluster cluster)
{
    [Fact]
    public async Task A_write_reaches_the_new_leader()
    {
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders", new JsonObject { ["replicationFactor"] = 2 });
        await cluster.WaitUntilInSyncAsync("orders");
        var leader = (await cluster.GetShardsAsync("orders"))[0].Leader!;

        await leader.SuspendAsync();
        await cluster.WaitForHealthAsync(leader, ServerHealth.Failed);
        await coordinator.InsertAsync("orders", new JsonObject { ["_key"] = "tea" });

        Assert.NotSame(leader, (await cluster.GetShardsAsync("orders"))[0].Leader);
    }
}
#endregion

#region docs/servers/arangodb.md
[Collection("server")]
public sealed class DiskTests(ArangoServer server, IFailurePoints failurePoints, ICrashReports crashes)
{
    [Fact]
    [RequiresFailurePoints]
    public async Task A_failed_insert_stores_nothing()
    {
        await failurePoints.SetAsync(server, "RocksDBCollection::insertFail1Always");

        await Assert.ThrowsAsync<ArangoRequestException>(() => server.InsertAsync("products", new JsonObject()));

        Assert.Single(await server.QueryAsync("FOR p IN products RETURN p"));
    }

    [Fact]
    public async Task A_product_survives_a_crash()
    {
        using var expected = crashes.Expect(server);
        await server.Instance.SignalAsync(ProcessSignal.Kill);
        CrashReport report = await expected.WaitAsync();

        await server.RestartAsync();

        Assert.Contains("SIGKILL", report.ToText(), StringComparison.Ordinal);
        Assert.Single(await server.QueryAsync("FOR p IN products RETURN p"));
    }
}
#endregion

#region docs/servers/arangodb.md
public sealed class Products(TestDatabase database)
{
    public Task AddAsync(string key) => database.InsertAsync("products", new JsonObject { ["_key"] = key });
}

public sealed class ShopWithServices() : SingleServerFixture(ArangoMigration.FromFile("products.json"))
{
    protected override void ConfigureServices(IServiceCollection services) => services.AddScoped<Products>();
}

public sealed class RepositoryTests(Products products, TestDatabase database) : IClassFixture<ShopWithServices>
{
    [Fact]
    public async Task A_product_is_stored_in_the_database_of_the_test()
    {
        await products.AddAsync("milk");

        Assert.Equal(2, (await database.QueryAsync("FOR p IN products RETURN p")).Count);
    }
}
#endregion
