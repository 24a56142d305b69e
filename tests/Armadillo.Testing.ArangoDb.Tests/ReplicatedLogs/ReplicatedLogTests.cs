using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.ReplicatedLogs;

[Trait(Needs.Trait, Needs.Emulator)]
public sealed class ReplicatedLogTests : IAsyncLifetime
{
    private readonly Lab _lab = new();
    private ArangoCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        _cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, DbServers = 4, ReplicationVersion = "2" });

        // Otherwise a heartbeat that is late on a busy machine starts another term.
        await _cluster.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromMinutes(1));
        Assert.Equal(201, (await _cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "logs" })).Status);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    [Slow]
    public async Task A_log_needs_a_database_and_can_be_reconfigured_and_deleted()
    {
        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => _cluster.CreateReplicatedLogAsync("missing"));
        Assert.StartsWith("There is no database 'missing'.", refusal.Message, StringComparison.Ordinal);

        var servers = _cluster.DbServers;
        var log = await _cluster.CreateReplicatedLogAsync("logs", [servers[0], servers[1], servers[2]]);
        var created = await log.GetStateAsync();
        Assert.Null(created.NotReadyReason);
        Assert.Equal(2, created.WriteConcern);
        Assert.Equal([servers[0], servers[1], servers[2]], created.Participants.Keys);

        var elected = await log.ForceElectionAsync();
        Assert.True(elected.Term > created.Term && elected.Leader is not null, elected.ToString());

        var other = created.Participants.Keys.First(s => s != elected.Leader);
        Assert.Equal(other, (await log.SetLeaderAsync(other)).Leader);

        var replaced = await log.ReplaceParticipantAsync(other, servers[3]);
        Assert.Equal([.. servers.Where(s => s != other)], replaced.Participants.Keys);
        Assert.NotEqual(other, replaced.Leader);

        Assert.Contains(other, (await log.AddParticipantAsync(other)).Participants.Keys);
        var observer = await log.ConfigureParticipantAsync(other, new LogParticipantSettings(AllowedInQuorum: false));
        Assert.False(observer.Participants[other].AllowedInQuorum);
        var reduced = await log.RemoveParticipantAsync(other);
        Assert.DoesNotContain(other, reduced.Participants.Keys);

        var follower = reduced.Participants.Keys.First(s => s != reduced.Leader);
        var excluded = await log.ConfigureParticipantAsync(follower, new LogParticipantSettings(AllowedAsLeader: false));
        Assert.False(excluded.Participants[follower].AllowedAsLeader);
        Assert.Equal(3, (await log.SetWriteConcernAsync(3)).WriteConcern);

        await log.DeleteAsync();
        Assert.Equal("it is not in Plan", (await log.GetStateAsync()).NotReadyReason);
    }

    [Fact]
    public async Task An_impossible_change_fails_with_the_reason()
    {
        var log = await _cluster.CreateReplicatedLogAsync("logs", [.. _cluster.DbServers.Take(2)]);

        var failure = await Assert.ThrowsAsync<ClusterJobException>(() => log.SetLeaderAsync(_cluster.DbServers[3]));

        Assert.Contains("is no participant of the replicated log", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_can_lead_after_its_reboot_id_is_incremented()
    {
        foreach (var server in _cluster.DbServers)
        {
            await _cluster.IncrementRebootIdAsync(server);
        }

        Assert.NotNull((await (await _cluster.CreateReplicatedLogAsync("logs")).GetStateAsync()).Leader);
    }

    [Fact]
    [Slow]
    public async Task The_logs_of_a_collection_are_found_and_recovered()
    {
        Assert.Equal(200, (await _cluster.Coordinators[0].SendAsync(
            HttpMethod.Post, "/_db/logs/_api/collection", new JsonObject { ["name"] = "orders", ["numberOfShards"] = 2, ["replicationFactor"] = 3 })).Status);
        var logs = await _cluster.GetReplicatedLogsAsync("orders", "logs");
        var shards = await _cluster.GetShardsAsync("orders", "logs");
        Assert.Equal(shards.Select(s => s.Name).Order(), logs.Keys.Order());
        Assert.Equal(2, logs.Values.Select(log => log.Id).Distinct().Count());
        var before = await Task.WhenAll(logs.Values.Select(log => log.GetStateAsync()));

        await _cluster.ReelectLeadersAsync("orders", "logs");

        ReplicatedLogState[] after = [];
        await _cluster.Topology.WaitAsync(
            Condition.When("the logs are ready", async (_, _) => ((after = await Task.WhenAll(logs.Values.Select(log => log.GetStateAsync()))).All(state => state.NotReadyReason is null), string.Join("; ", after.Select(state => state.NotReadyReason)))),
            TimeSpan.FromMinutes(1));
        Assert.All(before.Zip(after), pair => Assert.True(pair.Second.Term > pair.First.Term, pair.ToString()));
        Assert.Equal(202, (await _cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_db/logs/_api/document/orders", new JsonObject())).Status);
        await Assert.ThrowsAsync<ArgumentException>(() => _cluster.GetReplicatedLogsAsync("other", "logs"));
    }
}
