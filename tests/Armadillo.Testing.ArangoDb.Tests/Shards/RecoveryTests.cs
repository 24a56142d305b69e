using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Shards;

[Trait(Needs.Trait, Needs.Emulator)]
[Slow]
public sealed class RecoveryTests
{
    [Theory]
    [InlineData("3.12.7", false)]
    [InlineData("3.12.8", true)]
    [MatrixData("3.11.14", false)]
    public async Task A_cluster_with_two_databases_recovers_whatever_its_metric_counts(string version, bool countsAllDatabases)
    {
        await using var lab = new Lab(timeoutMultiplier: 3);
        await using var cluster = await lab.Starter.StartAsync(
            new ClusterSpec { Arangod = Arangod.Emulator(version), Agents = 1, Database = "shop" });
        await cluster.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromMinutes(5));
        await cluster.Coordinators[0].CreateCollectionAsync("orders", new JsonObject { ["numberOfShards"] = 2 }, "shop");
        var server = (await cluster.GetShardsAsync("_users", "_system"))[0].Leader!;

        await server.KillAsync();
        await server.RestartAsync();
        await cluster.Recovery.WaitAsync(CancellationToken.None);

        var shards = await cluster.GetAllShardsAsync(CancellationToken.None);
        Assert.All(shards, shard => Assert.True(shard.IsInSync, shard.ToString()));
        var metrics = (await server.GetMetricsAsync()).ToLookup(metric => metric.Key.Split('{')[0], metric => (int)metric.Value);
        var ledCount = shards.Count(shard => shard.Leader == server);
        Assert.Equal(countsAllDatabases, metrics["arangodb_shards_leader_number"].Single() == ledCount);
        Assert.Equal(countsAllDatabases, metrics.Contains("arangodb_shards_follower_number"));
    }
}
