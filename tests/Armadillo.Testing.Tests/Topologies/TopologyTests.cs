using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Time;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class TopologyTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task Instances_start_after_their_dependencies_are_ready_and_stop_in_reverse_order()
    {
        var spec = Topology(
            Shell("first", "echo first up; trap 'exit 0' TERM; while :; do sleep 0.02; done") with { Readiness = Condition.LogLine("first up") },
            // Slow to stop, so that the order cannot be right by accident.
            Shell("second", "echo second up; trap 'sleep 0.3; exit 0' TERM; while :; do sleep 0.02; done") with
            {
                DependsOn = [Dependency.OnInstance("first")],
                Readiness = Condition.LogLine("second up"),
            });

        var topology = await _container.Starter.StartAsync(spec);
        var pids = topology.Instances.Select(i => i.ProcessId!.Value).ToList();
        Assert.All(topology.Instances, i => Assert.Equal(InstanceState.Running, i.State));
        Assert.All(pids, pid => Assert.True(Directory.Exists($"/proc/{pid}")));

        var stop = await topology.StopAsync();

        Assert.True(stop.IsClean, string.Join('\n', stop.Instances));
        Assert.Equal(["second", "first"], stop.Instances.Select(i => i.Name));
        Assert.All(pids, pid => Assert.False(Directory.Exists($"/proc/{pid}")));
        Assert.False(Directory.Exists(topology.Workspace.Directory));
        var startOrder = topology.Events.Events.Where(e => e is InstanceLaunched or ConditionMet).Select(e => e.Instance).ToList();
        Assert.Equal(["first", "first", "second", "second"], startOrder);
    }

    [Fact]
    public async Task While_the_library_reads_stacks_no_server_counts_as_suspended_from_outside()
    {
        await using var container = TestServiceContainer.WithStacks();
        await using var topology = await container.Starter.StartAsync(Topology(Shell("server", "exec sleep 1000")));
        var server = topology["server"];
        await server.SignalAsync(ProcessSignal.Stop);
        await topology.WaitAsync(Condition.When(
            "suspended", (_, _) => ValueTask.FromResult((server.DescribeUnavailability() is not null, ""))), TimeSpan.FromSeconds(30));

        var reading = topology.ReadStacksAsync();

        // On a busy machine the reading may be over before this thread goes on.
        Assert.True(server.DescribeUnavailability() is null || !topology.Parts.Hangs.IsReading);
        await reading;
        Assert.Contains("suspended from outside", server.DescribeUnavailability(), StringComparison.Ordinal);
        await server.SignalAsync(ProcessSignal.Continue);
    }

    [Fact]
    public async Task A_crash_ends_pending_waits_with_a_report()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("victim", "echo about to live; sleep 1000") with { Readiness = Condition.LogLine("about to live") }, Shell("other", "sleep 1000")));
        var wait = topology.WaitAsync(Condition.When("never", (_, _) => ValueTask.FromResult((false, "no"))), TimeSpan.FromMinutes(5));

        await topology["victim"].SignalAsync(ProcessSignal.Kill);
        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => wait);

        Assert.Equal("victim", crash.Report.Instance);
        Assert.Equal(ProcessSignal.Kill, crash.Report.Exit.Signal);
        Assert.Contains("about to live", crash.Message, StringComparison.Ordinal);
        Assert.Equal(InstanceState.Crashed, topology["victim"].State);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => topology.WaitAsync(Condition.Launched, TimeSpan.FromSeconds(1)));

        topology.CrashReports.Accept();
        await topology["victim"].StartAsync();
        Assert.Equal(InstanceState.Running, topology["victim"].State);
        var stop = await topology.StopAsync();
        Assert.Equal(topology.Workspace.Directory, stop.KeptDirectory);
        Assert.Contains("victim crashed", stop.KeepReason, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(topology.Workspace.Directory, "events.jsonl")));
    }

    [Fact]
    public async Task A_server_that_does_not_stop_can_be_killed_after_a_cancelled_stop()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("stubborn", "trap '' TERM; echo up; while :; do sleep 0.05; done") with
            {
                Readiness = Condition.LogLine("^up$"),
                Stop = new StopSpec { GracePeriod = TimeSpan.FromMinutes(10) },
            }));
        var stubborn = topology["stubborn"];
        using var cancellation = new CancellationTokenSource();
        var stop = stubborn.StopAsync(cancellation.Token);
        Assert.Equal(InstanceState.Stopping, stubborn.State);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stop);

        await stubborn.KillAsync();

        Assert.Equal((InstanceState.Stopped, ProcessSignal.Kill), (stubborn.State, stubborn.LastExit!.Signal));
    }

    [Fact]
    [Slow]
    public async Task A_start_timeout_is_explained_and_leaves_no_process_running()
    {
        var late = Shell("late", "echo still thinking; sleep 1000") with
        {
            Readiness = Condition.All(Condition.LogLine("never printed"), Condition.Launched),
        };
        Armadillo.Testing.Topology? seen = null;

        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(2),
            timeout => _container.Starter.StartAsync(
                Topology(Shell("good", "sleep 1000"), late with { StartTimeout = timeout }), t => seen = t),
            @"\| still thinking");

        Assert.Contains("/never printed/", failure.Message, StringComparison.Ordinal);
        Assert.Contains(failure.Directory, failure.Message, StringComparison.Ordinal);
        Assert.True(Directory.Exists(failure.Directory));
        Assert.All(seen!.Instances, i => Assert.False(i.LastProcess is { } p && Directory.Exists($"/proc/{p.Pid}")));
        Assert.Single(failure.Problems);
    }

    [Fact]
    public async Task A_missing_program_is_reported_before_anything_starts()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.StartAsync(Topology(
            Shell("a", "sleep 1000"), Shell("b", "") with { Program = "/no/such/program" })));

        Assert.Contains("'/no/such/program' of b was not found", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateDirectories(_container.Root));
    }

    [Fact]
    public async Task An_exit_during_the_start_fails_the_start_immediately()
    {
        var spec = Topology(
            Shell("doomed", "echo bad option >&2; exit 3") with { Readiness = Condition.LogLine("up"), ExplainExit = e => e.ExitCode == 3 ? "invalid option" : null },
            Shell("waiting", "sleep 1000") with { Readiness = Condition.LogLine("up") });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec));

        var crash = Assert.IsType<InstanceCrashedException>(Assert.Single(failure.Problems));
        Assert.Equal(3, crash.Report.Exit.ExitCode);
        Assert.Contains("exit code 3 (invalid option)", failure.Message, StringComparison.Ordinal);
        Assert.Contains("| bad option", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_instance_can_be_suspended_resumed_killed_and_restarted()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "echo run >> data/runs; exec sleep 1000")));
        var one = topology["one"];
        var first = one.ProcessId!.Value;

        await one.SuspendAsync();
        Assert.Equal(InstanceState.Suspended, one.State);
        await one.ResumeAsync();
        Assert.Equal(InstanceState.Running, one.State);
        await one.KillAsync();
        Assert.Equal(InstanceState.Stopped, one.State);
        Assert.False(Directory.Exists($"/proc/{first}"));
        await Assert.ThrowsAsync<InstanceStateException>(() => one.SuspendAsync());
        await one.RestartAsync();

        Assert.NotEqual(first, one.ProcessId);
        Assert.Empty(topology.CrashReports.All);
    }
}
