using System.Text.Json.Nodes;

namespace ClusterOperations;

/// <summary>Operates a cluster as administrators do, while a shop keeps taking orders and loses none.</summary>
public sealed class Notebook(OperatedCluster fixture, ArangoCluster cluster, ITestOutputHelper output) : IClassFixture<OperatedCluster>
{
    [Fact]
    public async Task A_leader_dies_and_a_follower_takes_over()
    {
        await using var shop = await Orders.OpenAsync(cluster);
        var leader = (await cluster.GetShardsAsync("orders"))[0].Leader!;

        await leader.KillAsync();
        await cluster.WaitForHealthAsync(leader, ServerHealth.Failed);
        await cluster.WaitUntilInSyncAsync("orders");

        Assert.DoesNotContain(await cluster.GetShardsAsync("orders"), shard => shard.Leader == leader || shard.Followers.Contains(leader));
        output.WriteLine($"{await shop.CloseAndVerifyAsync()} orders, none lost");
    }

    [Fact]
    public async Task A_server_gives_its_leaderships_away_and_gets_them_back()
    {
        await using var shop = await Orders.OpenAsync(cluster);
        var before = await cluster.GetShardsAsync("orders");
        var server = before[0].Leader!;

        await using (await cluster.ResignLeadershipAsync(server))
        {
            Assert.DoesNotContain(await cluster.GetShardsAsync("orders"), shard => shard.Leader == server);
        }

        Assert.Equal(before.Select(shard => shard.Leader), (await cluster.GetShardsAsync("orders")).Select(shard => shard.Leader));
        output.WriteLine($"{await shop.CloseAndVerifyAsync()} orders, none lost");
    }

    [Fact]
    public async Task A_server_leaves_the_cluster_and_its_shards_move_on()
    {
        await using var shop = await Orders.OpenAsync(cluster);
        var server = (await cluster.GetShardsAsync("orders"))[0].Leader!;
        var before = await cluster.Agency.DumpAsync();

        await cluster.RemoveServerAsync(server);
        await cluster.WaitUntilInSyncAsync();

        Assert.DoesNotContain(await cluster.GetRegistrationsAsync(), registration => registration.Id == server.Id);
        output.WriteLine(before.CompareWith(await cluster.Agency.DumpAsync()).ToString());
        output.WriteLine($"{await shop.CloseAndVerifyAsync()} orders, none lost");
    }

    [Fact]
    public async Task The_cluster_is_upgraded_server_by_server()
    {
        using var forwarding = fixture.ForwardTo(output.WriteLine);
        var newer = FindNewerArangod();
        await using var shop = await Orders.OpenAsync(cluster);

        await cluster.UpgradeAsync(newer, ArangoRole.Agent);
        await cluster.UpgradeAsync(newer, cluster.DbServers[0]);
        output.WriteLine($"two versions: {string.Join(", ", cluster.Servers.Select(server => $"{server.Name} {server.Arangod}"))}");
        await cluster.UpgradeAsync(newer);

        Assert.All(cluster.Servers, server => Assert.Equal(newer, server.Arangod));
        output.WriteLine($"{await shop.CloseAndVerifyAsync()} orders, none lost");
    }

    [Fact]
    [RequiresReplicatedLogs]
    public async Task A_replicated_log_changes_its_participants()
    {
        var created = await cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "ledger" });
        Assert.True(created.IsSuccess, created.ToString());
        var log = await cluster.CreateReplicatedLogAsync("ledger", [.. cluster.DbServers.Take(3)]);
        var leader = (await log.GetStateAsync()).Leader!;

        var state = await log.ReplaceParticipantAsync(leader, cluster.DbServers[3]);

        Assert.NotEqual(leader, state.Leader);
        Assert.Equal([.. cluster.DbServers.Where(server => server != leader)], state.Participants.Keys);
        output.WriteLine($"{state.Leader!.Name} leads in term {state.Term} instead of {leader.Name}");
        await log.DeleteAsync();
    }

    /// <summary>The emulator in its own version, or what the variable NEWER_ARANGOD names.</summary>
    private Arangod FindNewerArangod() =>
        cluster.Servers[0].Arangod.IsEmulator ? Arangod.Emulator()
        : Environment.GetEnvironmentVariable("NEWER_ARANGOD") is { Length: > 0 } path ? Arangod.FromPath(path)
        : throw new TestSkippedException("the variable NEWER_ARANGOD names no arangod to upgrade to");
}
