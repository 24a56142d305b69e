using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.ArangoDb.Tests.Topologies;

public sealed class StartFailureTests : IAsyncLifetime
{
    private readonly Lab _lab = new();
    private Topology? _topology;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task A_missing_program_is_reported_before_anything_is_created()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => _lab.Starter.StartAsync(Lab.Cluster with { Arangod = Arangod.FromPath("/no/such/arangod") }, Remember));

        Assert.Contains("'/no/such/arangod' of agent-1, agent-2, agent-3, dbserver-1, dbserver-2, coordinator-1 was not found", failure.Message, StringComparison.Ordinal);
        Assert.Null(_topology);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_lab.Root));
    }

    [Fact]
    [Slow]
    public async Task A_port_in_use_is_reported_before_the_start()
    {
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        var port = ((IPEndPoint)holder.LocalEndpoint).Port;
        var spec = Lab.Agency.ToTopologySpec();
        spec = spec with { Instances = [.. spec.Instances.Select(i => i.Name == "agent-2" ? i with { Ports = [new PortSpec("main", port)] } : i)] };

        var failure = await Assert.ThrowsAsync<SpecException>(() => _lab.TopologyStarter.StartAsync(spec, Remember));

        Assert.Contains(
            string.Create(CultureInfo.InvariantCulture, $"Port 'main' of instance 'agent-2': Port {port} is taken by another process"), failure.Message, StringComparison.Ordinal);
        Assert.Null(_topology);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_lab.Root));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    [Slow]
    public async Task A_port_taken_after_planning_is_explained_by_the_exit_code()
    {
        using var holder = new Holder();

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _lab.Starter.StartAsync(Lab.SingleServer, topology =>
        {
            Remember(topology);
            holder.Hold(topology.Instances[0].Endpoint!.Port);
        }));

        Assert.Contains("exit code 21 (could not bind its port, another process has it)", failure.Message, StringComparison.Ordinal);
        Assert.Equal(21, GetCrashReport(failure).Exit.ExitCode);
        AssertOnlyArtifactsAreLeft(failure, checkPorts: false);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task A_server_that_exits_during_the_start_fails_the_topology_with_its_crash_report()
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _lab.Starter.StartAsync(
            Lab.Cluster with { DbServerOptions = StartupOptions.None.With("emulator.exit-during-start", "28") }, Remember));

        var report = GetCrashReport(failure);
        Assert.StartsWith("dbserver-", report.Instance, StringComparison.Ordinal);
        Assert.Equal(28, report.Exit.ExitCode);
        Assert.Contains("exit code 28 (the system's limits are too low, raise open files (ulimit -n))", failure.Message, StringComparison.Ordinal);
        Assert.Contains("last log lines", failure.Message, StringComparison.Ordinal);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(_topology!.Workspace.Directory, "agency-at-stop"), "*-state.json"));
        AssertOnlyArtifactsAreLeft(failure);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task A_start_timeout_reports_the_condition_the_last_check_and_the_log()
    {
        var spec = Lab.SingleServer with { Options = StartupOptions.None.With("emulator.ready-never", "true") };

        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(5),
            timeout => _lab.Starter.StartAsync(spec with { StartTimeout = timeout }, Remember),
            "/_api/version: status 503");

        var message = failure.Message;
        Assert.IsType<WaitTimeoutException>(failure.Problems[0]);
        Assert.Contains("waiting for: /_api/version answers 200 and the role is SINGLE", message, StringComparison.Ordinal);
        Assert.Matches(@"last check \(\d+\.\d\d s ago\):", message);
        Assert.Matches(@"single-1 +Starting +127\.0\.0\.1:\d+ +pid \d+", message);
        Assert.Contains("last log lines of single-1:", message, StringComparison.Ordinal);
        Assert.Matches(@"\| \S+Z \[\d+", message);
        Assert.Contains("hint: ", message, StringComparison.Ordinal);
        Assert.Contains($"artifacts: {failure.Directory}", message, StringComparison.Ordinal);
        AssertOnlyArtifactsAreLeft(failure);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    [Slow]
    public async Task A_cancelled_start_leaves_nothing_running()
    {
        using var cancellation = new CancellationTokenSource();
        var launches = 0;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _lab.Starter.StartAsync(
            Lab.Agency with { Options = StartupOptions.None.With("emulator.ready-never", "true") },
            topology =>
            {
                Remember(topology);
                topology.Events.Subscribe(e =>
                {
                    if (e is InstanceLaunched && Interlocked.Increment(ref launches) == Lab.Agency.Agents)
                    {
                        _ = cancellation.CancelAsync();
                    }
                });
            },
            cancellation.Token));

        AssertNothingRuns();
    }

    private static CrashReport GetCrashReport(TopologyStartException failure) => Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;

    private void Remember(Topology topology) => _topology = topology;

    private void AssertOnlyArtifactsAreLeft(TopologyStartException failure, bool checkPorts = true)
    {
        AssertNothingRuns(checkPorts);
        Assert.Contains($"artifacts: {failure.Directory}", failure.Message, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(failure.Directory, "events.jsonl")));
        Assert.True(failure.Message.Length < 8000, $"{failure.Message.Length} characters");
    }

    private void AssertNothingRuns(bool checkPorts = true)
    {
        Assert.Contains(_topology!.Instances, i => i.LastProcess is not null);
        Assert.All(_topology.Instances, i => Assert.False(i.LastProcess is { } process && RunningProcess.IsRunning(process), i.ToString()));
        Assert.All(_topology.Instances, i => Assert.True(!checkPorts || RunningProcess.IsPortFree(i.Endpoint!.Port), i.ToString()));
    }

    /// <summary>Occupies a port.</summary>
    private sealed class Holder : IDisposable
    {
        private TcpListener? _listener;

        public void Hold(int port)
        {
            _listener = new TcpListener(IPAddress.Loopback, port);
            _listener.Start();
        }

        public void Dispose() => _listener?.Dispose();
    }
}
