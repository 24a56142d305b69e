using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Instances;

public sealed class RestartPolicyTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly RestartPolicy Quick = new() { Limit = 2, FirstDelay = TimeSpan.FromMilliseconds(10) };
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_crash_within_the_restart_limit_is_recorded_and_the_instance_restarts()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000") with { Restart = Quick }));
        var one = topology["one"];
        var first = one.ProcessId;

        await one.SignalAsync(ProcessSignal.Kill);
        await topology.WaitAsync(
            Condition.When("runs again", (_, _) => ValueTask.FromResult((one.State == InstanceState.Running && one.ProcessId != first, one.State.ToString()))),
            WaitTimeout);

        Assert.Single(topology.CrashReports.All);
        Assert.Null(topology.CrashReports.FirstUnaccepted);
        var retried = Assert.Single(topology.Events.Events.OfType<InstanceRetried>());
        Assert.Equal(("run", 1, 2), (retried.Operation, retried.Number, retried.Limit));
    }

    [Fact]
    public async Task A_crash_beyond_the_restart_limit_ends_pending_waits()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000") with { Restart = Quick }));
        var one = topology["one"];
        var never = topology.WaitAsync(Condition.When("never", (_, _) => ValueTask.FromResult((false, "no"))), TimeSpan.FromMinutes(5));

        for (var i = 0; i < 3; i++)
        {
            var pid = one.ProcessId;
            await one.SignalAsync(ProcessSignal.Kill);
            using var timeout = new CancellationTokenSource(WaitTimeout);
            while (i < 2 && (one.State != InstanceState.Running || one.ProcessId == pid))
            {
                await Task.Delay(5, timeout.Token);
            }
        }

        await Assert.ThrowsAsync<InstanceCrashedException>(() => never);
        Assert.Equal(3, topology.CrashReports.All.Count);
        Assert.NotNull(topology.CrashReports.FirstUnaccepted);
    }

    [Fact]
    public async Task Restarts_do_not_count_while_an_instance_settles()
    {
        var spec = Shell("one", "echo x >> tries; [ $(wc -l < tries) -ge 6 ] && { echo up; exec sleep 1000; }; sleep 0.05; exit 1") with
        {
            Restart = Quick with { MaxDelay = TimeSpan.FromMilliseconds(20), SettlingTime = WaitTimeout },
        };

        await using var ready = await _container.Starter.StartAsync(Topology(spec with { Readiness = Condition.LogLine("^up$") }));
        await using var launched = await _container.Starter.StartAsync(Topology(spec));
        await launched.WaitAsync(Condition.LogLine("^up$"), launched["one"], WaitTimeout);

        Assert.All([ready, launched], topology => Assert.Equal((5, null), (topology.CrashReports.All.Count, topology.CrashReports.FirstUnaccepted)));
    }

    [Fact]
    public async Task A_program_that_may_end_by_itself_does_not_crash_when_it_succeeds()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("one", "exit 0") with { MayComplete = true, Readiness = Condition.Tcp() },
            Shell("two", "until [ -e fail ]; do sleep 0.02; done; exit 3") with { MayComplete = true }));
        await File.WriteAllTextAsync(Path.Combine(topology["two"].Directories.Root, "fail"), "");

        await Assert.ThrowsAsync<InstanceCrashedException>(() => topology.WaitAsync(Condition.When("never", (_, _) => ValueTask.FromResult((false, "no"))), WaitTimeout));

        Assert.Equal(("two", InstanceState.Stopped), (Assert.Single(topology.CrashReports.All).Instance, topology["one"].State));
    }

    [Fact]
    public async Task A_failed_start_is_retried_with_growing_delays()
    {
        var spec = Topology(Shell("one", "echo x >> tries; [ $(wc -l < tries) -ge 3 ] && { echo up; exec sleep 1000; }; echo not yet; exit 1") with
        {
            Readiness = Condition.LogLine("^up$"),
            StartRetries = new RestartPolicy { Limit = 5, FirstDelay = TimeSpan.FromMilliseconds(20) },
        });

        await using var topology = await _container.Starter.StartAsync(spec);

        var retries = topology.Events.Events.OfType<InstanceRetried>().ToList();
        Assert.Equal([1, 2], retries.Select(r => r.Number));
        Assert.True(retries[1].Pause > retries[0].Pause);
        Assert.Equal(2, topology.CrashReports.All.Count);
        Assert.Null(topology.CrashReports.FirstUnaccepted);
    }

    [Fact]
    public async Task The_topology_fails_to_start_when_the_retries_are_exhausted()
    {
        var spec = Topology(
            Shell("bad", "echo no; exit 7") with { Readiness = Condition.LogLine("^up$"), StartRetries = Quick },
            Shell("good", "exec sleep 1000"));

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec));

        Assert.Equal(7, Assert.IsType<InstanceCrashedException>(Assert.Single(failure.Problems)).Report.Exit.ExitCode);
        Assert.Equal(3, Directory.GetFiles(failure.Directory, "stdout.log", SearchOption.AllDirectories).Sum(f => File.ReadAllLines(f).Count(l => l == "no")));
    }

    [Fact]
    public async Task Dependents_wait_until_a_retried_program_has_succeeded()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("prepare", "echo x >> tries; sleep 0.1; [ $(wc -l < tries) -ge 3 ]") with { RunsToCompletion = true, StartRetries = Quick },
            Shell("server", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("prepare", DependencyCondition.Completed)] }));

        Assert.Equal(InstanceState.Stopped, topology["prepare"].State);
        Assert.True(topology["prepare"].LastExit!.IsSuccess);
        Assert.Equal(2, topology.CrashReports.All.Count);
        var launches = topology.Events.Events.OfType<InstanceLaunched>().Select(e => e.Instance);
        Assert.Equal(["prepare", "prepare", "prepare", "server"], launches);
    }

    [Fact]
    public async Task An_instance_stopped_after_a_crash_is_not_restarted()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("one", "exec sleep 1000") with { Restart = Quick },
            Shell("other", "exec sleep 1000") with { Restart = Quick with { FirstDelay = Quick.FirstDelay * 10 } }));
        var one = topology["one"];

        await one.SignalAsync(ProcessSignal.Kill);
        await one.StopAsync();
        var launches = CountLaunches("one");

        // The other instance crashes later and pauses longer, so a restart of the first one would come before its own.
        await topology["other"].SignalAsync(ProcessSignal.Kill);
        await Workbench.WaitUntilAsync(() => CountLaunches("other") == 2, "the other instance was not restarted");

        Assert.False(one.State is InstanceState.Starting or InstanceState.Running, one.ToString());
        Assert.Equal(launches, CountLaunches("one"));

        int CountLaunches(string name) => topology.Events.Events.OfType<InstanceLaunched>().Count(e => e.Instance == name);
    }
}
