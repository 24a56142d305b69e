using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Tests.Health;

[Slow]
public sealed class MembershipTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private ArangoCluster Cluster => shared.Cluster;

    [Fact]
    public async Task WatchHealthAsync_returns_each_health_change_in_order()
    {
        await using var shortLimits = await shared.DetectFailuresSoonAsync();
        var server = Cluster.DbServers[0];
        var seen = new List<(ServerHealth From, ServerHealth To)>();

        await foreach (var change in Cluster.WatchHealthAsync())
        {
            if (change.Server != server)
            {
                continue;
            }

            seen.Add((change.From, change.To));
            if (change is { From: ServerHealth.Unknown })
            {
                await server.KillAsync();
            }
            else if (change.To == ServerHealth.Failed)
            {
                await server.RestartAsync();
            }
            else if (change.To == ServerHealth.Good)
            {
                break;
            }
        }

        // A restarted server can miss a heartbeat and be BAD or FAILED once more.
        Assert.Equal(
            [(ServerHealth.Unknown, ServerHealth.Good), (ServerHealth.Good, ServerHealth.Bad), (ServerHealth.Bad, ServerHealth.Failed)],
            seen.Take(3));
        Assert.Equal(ServerHealth.Good, seen[^1].To);
        Assert.All(seen.Zip(seen.Skip(1)), pair => Assert.Equal(pair.First.To, pair.Second.From));
    }

    [Fact]
    public async Task Health_changes_are_logged_with_the_current_test()
    {
        await using var shortLimits = await shared.DetectFailuresSoonAsync();
        var server = Cluster.DbServers[1];
        var log = Cluster.Events;
        var failed = new TaskCompletionSource<LifecycleEvent>();

        // Usually it is BAD before, but a new watch of the agency may start later.
        using var subscription = log.Subscribe(e => _ = e.Instance == server.Name && e.Describe().EndsWith(" -> FAILED", StringComparison.Ordinal) && failed.TrySetResult(e));
        log.CurrentTest = "this test";

        await server.KillAsync();

        Assert.Equal("this test", (await failed.Task.WaitAsync(TimeSpan.FromMinutes(1))).Test);
        log.CurrentTest = null;
        await server.RestartAsync();
        await Cluster.WaitForHealthAsync(server, ServerHealth.Good);
    }

    [Fact]
    public async Task A_removed_server_is_unregistered_until_it_starts_again()
    {
        await using var shortLimits = await shared.DetectFailuresSoonAsync();
        await using var kept = await shared.CreateCollectionAsync("kept", shards: 3, copies: 2);
        var server = Cluster.DbServers[2];
        var before = await FindAsync(server);
        Assert.True(before is { IsPlanned: true, IsRegistered: true, IsInCurrent: true, Health: ServerHealth.Good, RebootId: > 0 }, before?.ToString());

        await Cluster.RemoveServerAsync(server);

        Assert.Null(await FindAsync(server));
        await Cluster.WaitUntilInSyncAsync("kept");
        await server.RestartAsync();
        await Cluster.WaitForHealthAsync(server, ServerHealth.Good);
        Assert.True(await FindAsync(server) is { IsPlanned: true, IsInCurrent: true });
    }

    [Fact]
    public async Task A_reboot_id_can_be_incremented()
    {
        var before = await FindAsync(Cluster.Coordinators[0]);

        Assert.Equal(before!.RebootId + 1, await Cluster.IncrementRebootIdAsync(Cluster.Coordinators[0]));

        Assert.Equal(before.RebootId + 1, (await FindAsync(Cluster.Coordinators[0]))!.RebootId);

        // Until this coordinator restarts, the supervision would remove collections that the coordinator creates.
        await Cluster.Coordinators[0].RestartAsync();
        await Cluster.WaitForHealthAsync(Cluster.Coordinators[0], ServerHealth.Good);
    }

    private async Task<ServerRegistration?> FindAsync(ArangoServer server) => (await Cluster.GetRegistrationsAsync()).FirstOrDefault(r => r.Id == server.Id);
}
