using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Records;
using Armadillo.Testing.ArangoDb.Tests.Baselines;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

/// <summary>The assumptions of docs/design/arangod-assumptions.md that no other test checks on a real server.</summary>
[Slow]
public sealed class AssumptionTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private ArangoCluster Cluster => shared.Cluster;

    private ArangoServer Coordinator => Cluster.Coordinators[0];

    [Fact]
    public async Task Only_the_leader_of_a_shard_accepts_a_write_and_a_restarted_one_recovers()
    {
        await using var probed = await shared.CreateCollectionAsync("probed", shards: 1, copies: 2);
        var shard = Assert.Single(await Cluster.GetShardsAsync("probed"));
        var refusal = await Cluster.Recovery.ProbeAsync(shard.Followers[0], shard, CancellationToken.None);
        Assert.Contains($"DELETE /_db/_system/_api/document/{shard.Name}/", refusal, StringComparison.Ordinal);

        await shard.Leader!.KillAsync();
        await shard.Leader.RestartAsync();
        await Cluster.Recovery.WaitAsync(CancellationToken.None);

        Assert.Equal(1202, (await shard.Leader.SendAsync(HttpMethod.Delete, $"/_api/document/{shard.Name}/missing")).ErrorNumber);
        Assert.True(Assert.Single(await Cluster.GetShardsAsync("probed")).IsInSync);
    }

    [Fact]
    public async Task A_locked_shard_leaves_the_recovery_to_the_agency_with_a_warning()
    {
        await using var locked = await shared.CreateCollectionAsync("locked", shards: 1, copies: 1);
        await Assert.Single(await Cluster.GetShardsAsync("locked")).Leader!.RestartAsync();
        await Coordinator.InsertAsync("locked", new JsonObject());
        var body = new JsonObject { ["collections"] = new JsonObject { ["exclusive"] = "locked" } };
        var transaction = await Coordinator.SendAsync(HttpMethod.Post, "/_api/transaction/begin", body);

        await Cluster.Recovery.WaitAsync(CancellationToken.None);

        await Coordinator.SendAsync(HttpMethod.Delete, $"/_api/transaction/{transaction.Json!["result"]!["id"]}");
        Assert.Contains(Cluster.Events.Events.OfType<Note>(), note => note.Text.Contains("_system/locked", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_write_to_any_database_moves_the_tick_and_its_revision_has_the_time()
    {
        await Coordinator.SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "other" });
        await Coordinator.CreateCollectionAsync("ticks", database: "other");
        var leader = Assert.Single(await Cluster.GetShardsAsync("ticks", "other")).Leader!;
        var before = await leader.GetAsync("/_api/wal/lastTick");

        var document = await Coordinator.InsertAsync("ticks", new JsonObject(), "other");

        var after = await leader.GetAsync("/_api/wal/lastTick");
        await Coordinator.SendAsync(HttpMethod.Delete, "/_api/database/other");
        Assert.NotEqual($"{before["tick"]}", $"{after["tick"]}");
        Assert.Single(Revisions.Find($"{document["_rev"]}", TimeProvider.System.GetUtcNow()));
    }

    [Fact]
    public async Task A_restored_document_bypasses_the_schema()
    {
        var properties = JsonNode.Parse("""{"schema":{"rule":{"type":"object","required":["name"]}}}""")!.AsObject();
        await Coordinator.CreateCollectionAsync("strict", properties);

        var plain = await Coordinator.SendAsync(HttpMethod.Post, "/_api/document/strict", new JsonObject { ["_key"] = "a" });
        var restored = await Coordinator.SendAsync(
            HttpMethod.Post, "/_api/document/strict?isRestore=true", new JsonObject { ["_key"] = "b" });

        await Coordinator.SendAsync(HttpMethod.Delete, "/_api/collection/strict");
        Assert.False(plain.IsSuccess);
        Assert.True(restored.IsSuccess, restored.ToString());
    }

    [Fact]
    public async Task A_user_is_restored_with_the_password_and_without_a_level_that_was_never_granted()
    {
        await Shop.SendAsync(Cluster, """POST /_api/user {"user":"restored","passwd":"secret"}""");
        await Shop.SendAsync(Cluster, """PUT /_api/user/restored/database/_system/* {"grant":"ro"}""");
        var document = Assert.Single(await Coordinator.QueryAsync("FOR u IN _users FILTER u.user == 'restored' RETURN UNSET(u, '_id')"))!;
        await Shop.SendAsync(Cluster, "DELETE /_api/user/restored");

        await Shop.SendAsync(Cluster, $"PUT /_api/replication/restore-data?collection=_users {document.ToJsonString()}");

        Assert.NotEmpty(await Coordinator.LogInAsync("restored", "secret"));
        await Shop.SendAsync(Cluster, "DELETE /_api/user/restored");
        Assert.Equal("""{"undefined":true}""", document["databases"]!["_system"]!["permissions"]!.ToJsonString());
    }

    [Fact]
    public async Task The_file_UUID_has_the_id_of_the_server() =>
        Assert.Equal($"{(await Coordinator.GetAsync("/_admin/server/id"))["id"]}", Coordinator.Id);

    [Fact]
    public void The_log_has_levels_and_message_ids() =>
        Assert.Contains(Coordinator.Instance.Log.Tail(1000), line => line.Text.Contains(" INFO [cf3f4] ", StringComparison.Ordinal));

    [Fact]
    public async Task A_server_leaves_the_cluster_when_its_shutdown_asks_for_that()
    {
        var added = await Cluster.AddCoordinatorAsync();
        var path = AgencyPath.Plan / "Coordinators" / added.Id!;

        await Cluster.ShutDownAndLeaveAsync(added, CancellationToken.None);
        await Cluster.Topology.RemoveInstanceAsync(added);

        Assert.Null(await Cluster.Agency.ReadAsync(path));
    }

    [Fact]
    public async Task The_debug_routes_exist_only_in_a_build_with_failure_tests()
    {
        var details = (await Coordinator.GetAsync("/_api/version?details=true"))["details"]!;

        var response = await Coordinator.SendAsync(HttpMethod.Get, "/_admin/debug/failat");

        Assert.Equal($"{details["failure-tests"]}" == "true", $"{response.Json}" == "true");
    }

    [Fact]
    public Task An_unknown_option_has_its_own_exit_code() =>
        Assert.ThrowsAsync<SpecException>(() => Coordinator.RestartAsync(StartupOptions.None.With("server.no-such-option", "1")));

    [Fact]
    public async Task Servers_with_little_data_fit_into_the_memory_that_a_pool_reserves()
    {
        var usages = await Task.WhenAll(Cluster.Servers.Select(server => server.Instance.MeasureAsync()));

        Assert.InRange(usages.Sum(usage => usage!.MemoryBytes), 1, usages.Length * new TestOptions().ReservedMemoryPerInstance);
    }

    [Fact]
    public async Task A_single_server_with_little_data_needs_at_most_a_quarter_more()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer);

        var usage = await single.Server.Instance.MeasureAsync();

        Assert.InRange(usage!.MemoryBytes, 1, new TestOptions().ReservedMemoryPerInstance * 5 / 4);
    }

    [Fact]
    public async Task A_failed_server_has_a_queued_job_so_the_wait_for_its_shards_includes_the_failover()
    {
        // An election delays FAILED by 55 s, which is only worth checking on a real server.
        var holdsElection = !Lab.TestedArangod.IsEmulator;
        await using var lab = new Lab(timeoutMultiplier: 2);
        var timing = new AgencyTiming { SupervisionGracePeriod = TimeSpan.FromSeconds(5) };
        await using var cluster = await lab.Starter.StartAsync(
            Lab.Cluster with { Agents = holdsElection ? 3 : 1, DbServers = 3, FastFailover = false, Timing = timing });
        await using var orders = await SharedCluster.CreateCollectionAsync(cluster, "orders", shards: 3, copies: 2);
        var victim = (await cluster.GetShardsAsync("orders"))[0].Leader!;

        await victim.KillAsync();
        if (holdsElection)
        {
            await (await cluster.Agency.WaitForLeaderAsync()).KillAsync();
        }

        await cluster.Agency.WaitForAsync(
            AgencyPath.Supervision / "Health" / victim.Id! / "Status", status => $"{status}" == "FAILED", ArangoCluster.HealthTimeout);
        await cluster.WaitUntilInSyncAsync("orders");

        Assert.DoesNotContain(await cluster.GetShardsAsync("orders"), shard => shard.Leader == victim || shard.Followers.Contains(victim));
    }
}
