using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Operations;

[Trait(Needs.Trait, Needs.Emulator)]
[Slow]
public sealed class RollingChangeTests : IAsyncLifetime
{
    private static readonly Arangod Newer = Arangod.Emulator();
    private readonly Lab _lab = new();
    private ArangoCluster _cluster = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task A_rolling_upgrade_loses_no_writes()
    {
        await StartAsync(agents: 3, dbServers: 3, coordinators: 2);
        Assert.Equal(["3.11.14"], await GetVersionsAsync());
        await SharedCluster.CreateCollectionAsync(_cluster, "written", shards: 3, copies: 2);
        using var end = new CancellationTokenSource();
        var writing = WriteAsync(end.Token);

        await _cluster.UpgradeAsync(Newer, ArangoRole.Agent);
        await _cluster.UpgradeAsync(Newer, _cluster.DbServers[1]);

        Assert.Equal(["3.11.14", "3.12.10"], await GetVersionsAsync());
        Assert.Equal(4, _cluster.Servers.Count(s => s.Arangod == Newer));
        var process = _cluster.DbServers[1].Instance.LastProcess;

        await _cluster.UpgradeAsync(Newer);

        Assert.Equal(["3.12.10"], await GetVersionsAsync());
        Assert.Equal(process, _cluster.DbServers[1].Instance.LastProcess);
        await end.CancelAsync();
        var written = await writing;
        Assert.NotEmpty(written);
        var count = await _cluster.Coordinators[0].GetAsync("/_api/collection/written/count");
        Assert.Equal(written.Count, count["count"]!.GetValue<int>());
        Assert.Empty(_cluster.Topology.CrashReports.All);
    }

    [Fact]
    public async Task A_downgrade_fails_with_the_servers_explanation()
    {
        await StartAsync(agents: 1, dbServers: 2, coordinators: 1);
        var older = Arangod.Emulator("3.10.5");

        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => _cluster.UpgradeAsync(older, _cluster.DbServers[1]));

        Assert.Equal(12, crash.Report.Exit.ExitCode);
        Assert.Contains("the data was written by a newer version", crash.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Servers_join_and_leave_while_the_cluster_runs()
    {
        await StartAsync(agents: 1, dbServers: 3, coordinators: 2);
        var dbServer = await _cluster.AddDbServerAsync();
        var coordinator = await _cluster.AddCoordinatorAsync(Newer);

        Assert.Equal("dbserver-4", dbServer.Name);
        Assert.Equal(dbServer, _cluster.DbServers[3]);
        Assert.Equal((Newer, 3), (coordinator.Arangod, _cluster.Coordinators.Count));
        await _cluster.Coordinators[2].SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "wide", ["numberOfShards"] = 4, ["replicationFactor"] = 3 });
        await _cluster.WaitUntilInSyncAsync("wide");
        Assert.Contains(await _cluster.GetShardsAsync("wide"), s => s.Leader == dbServer || s.Followers.Contains(dbServer));

        Assert.Equal(2, (await _cluster.Changes.UndoAsync(CancellationToken.None)).Count);

        Assert.Equal((3, 2), (_cluster.DbServers.Count, _cluster.Coordinators.Count));
        Assert.DoesNotContain(await _cluster.GetRegistrationsAsync(), r => r.Id == dbServer.Id);
        await _cluster.WaitUntilInSyncAsync("wide");
    }

    [Fact]
    public async Task A_server_starts_again_with_changed_options()
    {
        await StartAsync(agents: 1, dbServers: 2, coordinators: 1);
        var server = _cluster.Coordinators[0];

        await server.RestartAsync(StartupOptions.None.With("log.level", "info", "requests=debug").With("http.keep-alive-timeout", "17"));

        Assert.Equal("17", (await server.GetAsync("/_admin/options"))["http.keep-alive-timeout"]!.ToString());
        Assert.Equal("DEBUG", (await server.GetAsync("/_admin/log/level"))["requests"]!.ToString());
        Assert.Equal(1, server.Instance.Plan.Arguments.Count(a => a.StartsWith("--http.keep-alive-timeout=", StringComparison.Ordinal)));
    }

    private async Task StartAsync(int agents, int dbServers, int coordinators) => _cluster = await _lab.Starter.StartAsync(
        Lab.Cluster with { Arangod = Arangod.Emulator("3.11.14"), Agents = agents, DbServers = dbServers, Coordinators = coordinators });

    private async Task<IEnumerable<string>> GetVersionsAsync() =>
        (await Task.WhenAll(_cluster.Servers.Select(s => s.GetAsync("/_api/version")))).Select(v => v["version"]!.ToString()).Distinct().Order();

    /// <summary>Writes documents through any running coordinator, retries each until it is acknowledged, and returns their keys.</summary>
    private async Task<IReadOnlyList<string>> WriteAsync(CancellationToken end)
    {
        var written = new List<string>();
        while (!end.IsCancellationRequested)
        {
            var document = new JsonObject { ["_key"] = $"{written.Count}" };
            var coordinator = _cluster.Coordinators.First(c => c.State == InstanceState.Running);
            try
            {
                // 409 means that an earlier attempt succeeded without being acknowledged.
                if ((await coordinator.SendAsync(HttpMethod.Post, "/_api/document/written", document, CancellationToken.None)).Status is 201 or 202 or 409)
                {
                    written.Add(document["_key"]!.ToString());
                }
            }
            catch (ArangoRequestException)
            {
                // The coordinator is being stopped.
            }

            await Task.Delay(10, CancellationToken.None);
        }

        return written;
    }
}
