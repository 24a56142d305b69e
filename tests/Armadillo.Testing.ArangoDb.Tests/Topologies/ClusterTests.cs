using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

public sealed class ClusterTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    [Slow]
    public async Task Coordinators_start_after_the_database_servers_when_asked_to()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, StartCoordinatorsLast = true });

        var events = cluster.Topology.Events.Events.ToList();
        var lastReady = events.FindLastIndex(e => e is InstanceStateChanged { To: "Running" } && e.Instance!.StartsWith("dbserver", StringComparison.Ordinal));
        Assert.True(lastReady < events.FindIndex(e => e is InstanceLaunched { Instance: "coordinator-1" }));
    }

    [Fact]
    [Slow]
    public async Task Coordinators_stop_first_and_agents_last_also_with_added_servers()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1 });
        await cluster.AddDbServerAsync();

        await cluster.StopAsync();

        var roles = cluster.Events.Events.OfType<InstanceStateChanged>().Where(change => change.To is "Stopping" or "Stopped")
            .Select(change => change.Instance!.Split('-')[0]);
        Assert.Matches("^(coordinator)+(dbserver)+(agent)+$", string.Concat(roles));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task Installed_servers_start_as_a_cluster_and_are_upgraded_from_the_oldest_to_the_newest_version()
    {
        var older = InstalledArangod.Create(Path.Combine(_lab.Root, "older"), "3.11.14");
        var newer = InstalledArangod.Create(Path.Combine(_lab.Root, "newer"), "4.0.0");
        await using var cluster = await _lab.Starter.StartAsync(
            new ClusterSpec { Arangod = older, Agents = 1, TlsKeyFile = _lab.WriteCertificate() });
        Assert.Equal("3.11.14", (await cluster.Coordinators[0].GetAsync("/_api/version"))["version"]!.ToString());

        await cluster.UpgradeAsync(newer);

        Assert.Equal("4.0.0", (await cluster.Coordinators[0].GetAsync("/_api/version"))["version"]!.ToString());
        Assert.Contains(cluster.Coordinators[0].Instance.Plan.Arguments, argument => argument.StartsWith("--tls.keyfile=", StringComparison.Ordinal));
        Assert.DoesNotContain(cluster.Coordinators[0].Instance.Plan.Arguments, argument => argument.StartsWith("--javascript.", StringComparison.Ordinal));
        Assert.True((await cluster.StopAsync()).IsClean);
    }

    [Fact]
    public async Task Servers_start_after_the_agency_has_a_leader_and_stop_before_it()
    {
        var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 3, DbServers = 3, Coordinators = 2 });
        var processes = cluster.Servers.Select(s => s.Instance.LastProcess!.Value).ToList();
        Assert.Equal(8, processes.Distinct().Count());
        Assert.All(processes, p => Assert.True(RunningProcess.IsRunning(p), p.ToString()));
        Assert.Equal(8, cluster.Servers.Select(s => s.Endpoint.Port).Distinct().Count());
        Assert.DoesNotContain(await cluster.GetHealthAsync(), r => r.Health == ServerHealth.Failed);

        var stop = await cluster.StopAsync();

        Assert.True(stop.IsClean, string.Join('\n', stop.Instances));
        Assert.All(stop.Instances, s => Assert.Equal(0, s.Exit!.ExitCode));
        Assert.Equal(8, stop.Instances.Count);
        Assert.All(processes, p => Assert.False(RunningProcess.IsRunning(p), p.ToString()));
        Assert.All(cluster.Servers, s => Assert.True(RunningProcess.IsPortFree(s.Endpoint.Port), s.ToString()));
        Assert.Empty(Directory.EnumerateFileSystemEntries(_lab.Root));
        AssertStartOrder(cluster.Events.Events);
        AssertStopOrder(cluster.Events.Events);
    }

    [Fact]
    [Slow]
    public async Task An_added_instance_starts_with_the_cluster_but_is_not_one_of_its_servers()
    {
        var proxy = new InstanceSpec { Name = "proxy", Role = "proxy", Program = "sleep", Arguments = _ => ["1000"], Stop = new StopSpec { IsSignalExitClean = true } };
        await using var cluster = await _lab.Starter.StartAsync(
            Lab.Cluster with { Agents = 1, Adjust = topology => topology with { Instances = [.. topology.Instances, proxy] } });

        Assert.Equal(InstanceState.Running, cluster.Topology["proxy"].State);
        Assert.Equal(["agent-1", "dbserver-1", "dbserver-2", "coordinator-1"], cluster.Servers.Select(s => s.Name));
    }

    [Fact]
    [Slow]
    public async Task Killed_and_suspended_dbservers_fail_and_recover()
    {
        // One agent only: after a change of its leader, the agency reports no server as FAILED for a minute.
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, DbServers = 3 });
        var (killed, suspended) = (cluster.DbServers[0], cluster.DbServers[1]);
        var (endpoint, id, process) = (killed.Endpoint, killed.Id, killed.Instance.LastProcess!.Value);
        var suspendedProcess = suspended.Instance.LastProcess!.Value;
        Assert.StartsWith("PRMR-", id, StringComparison.Ordinal);

        await killed.KillAsync();
        await suspended.SuspendAsync();
        Assert.False(RunningProcess.IsRunning(process));
        Assert.Equal(InstanceState.Suspended, suspended.State);
        await Task.WhenAll(cluster.WaitForHealthAsync(killed, ServerHealth.Failed), cluster.WaitForHealthAsync(suspended, ServerHealth.Failed));
        await cluster.WaitForHealthAsync(cluster.DbServers[2], ServerHealth.Good);

        await Task.WhenAll(killed.RestartAsync(), suspended.ResumeAsync());
        await Task.WhenAll(cluster.WaitForHealthAsync(killed, ServerHealth.Good), cluster.WaitForHealthAsync(suspended, ServerHealth.Good));

        Assert.Equal((endpoint, id), (killed.Endpoint, killed.Id));
        Assert.NotEqual(process, killed.Instance.LastProcess);
        Assert.Equal(suspendedProcess, suspended.Instance.LastProcess);
        await cluster.WaitUntilHealthyAsync();
        Assert.Empty(cluster.Topology.CrashReports.All);
    }

    [Fact]
    [Slow]
    public async Task The_only_coordinator_fails_and_recovers()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1 });
        var coordinator = cluster.Coordinators[0];

        await coordinator.KillAsync();
        await cluster.WaitForHealthAsync(coordinator, ServerHealth.Failed);

        await coordinator.RestartAsync();
        await cluster.WaitForHealthAsync(coordinator, ServerHealth.Good);
    }

    [Fact]
    [Slow]
    public async Task A_cluster_without_authentication_accepts_anonymous_requests()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, Authentication = false });

        Assert.Null(cluster.TokenFile);
        using var client = LoopbackHttp.CreateClient();
        foreach (var server in cluster.Servers)
        {
            using var answer = await client.GetAsync(new Uri(server.Endpoint, "/_api/version"));
            Assert.Equal(System.Net.HttpStatusCode.OK, answer.StatusCode);
        }
    }

    [Fact]
    [Slow]
    public async Task A_timeout_while_waiting_for_health_reports_the_health_of_all_servers()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1 });

        // A heartbeat may be late on a busy machine.
        var failure = await GrowingTimeout.ThrowsAsync<WaitTimeoutException>(
            TimeSpan.FromSeconds(2),
            timeout => cluster.WaitForHealthAsync(cluster.DbServers[1], ServerHealth.Failed, timeout),
            "(GOOD|BAD), SERVING");

        Assert.Contains("cluster health shows dbserver-2 FAILED", failure.Message, StringComparison.Ordinal);
        Assert.All(cluster.Servers, s => Assert.Contains(s.Name, failure.Message, StringComparison.Ordinal));
        Assert.Contains($"artifacts: {cluster.Topology.Workspace.Directory}", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Checks that only agents are launched before the agency's gate opens.</summary>
    private static void AssertStartOrder(IReadOnlyList<LifecycleEvent> events)
    {
        var gate = events.OfType<ConditionMet>().First(e => e.Instance is null && e.Condition.Contains("agents leads and all name it", StringComparison.Ordinal));
        var launches = events.OfType<InstanceLaunched>().ToList();
        Assert.Equal(8, launches.Count);
        Assert.All(launches, l => Assert.Equal(l.Instance!.StartsWith("agent-", StringComparison.Ordinal), l.Sequence < gate.Sequence));
        var agentsReady = events.OfType<InstanceStateChanged>().Where(e => e.To == nameof(InstanceState.Running) && e.Instance!.StartsWith("agent-", StringComparison.Ordinal));
        Assert.All(agentsReady, r => Assert.True(r.Sequence < gate.Sequence));
        var readiness = events.OfType<ConditionMet>().Last(e => e.Instance is null);
        Assert.Contains("every server GOOD and SERVING", readiness.Condition, StringComparison.Ordinal);
    }

    /// <summary>Checks that agents are stopped only after all other servers have exited.</summary>
    private static void AssertStopOrder(IReadOnlyList<LifecycleEvent> events)
    {
        var exits = events.OfType<InstanceExited>().ToList();
        Assert.All(exits, e => Assert.True(e.WasRequested, e.Describe()));
        var lastOther = exits.Where(e => !e.Instance!.StartsWith("agent-", StringComparison.Ordinal)).Max(e => e.Sequence);
        var firstAgent = events.OfType<InstanceStateChanged>().First(e => e.To == nameof(InstanceState.Stopping) && e.Instance!.StartsWith("agent-", StringComparison.Ordinal));
        Assert.True(lastOther < firstAgent.Sequence, $"{lastOther} < {firstAgent.Sequence}");
    }
}
