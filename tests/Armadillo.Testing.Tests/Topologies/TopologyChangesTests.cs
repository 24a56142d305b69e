using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

/// <summary>Adds instances to a running topology, removes and changes them.</summary>
public sealed class TopologyChangesTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();
    private Topology _topology = null!;

    public async Task InitializeAsync() => _topology = await _container.Starter.StartAsync(Topology(Sleeper("first")));

    public async Task DisposeAsync()
    {
        await _topology.DisposeAsync();
        await _container.DisposeAsync();
    }

    [Fact]
    public async Task A_server_can_be_added_after_a_dependency_of_another_was_removed()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("first", "exec sleep 1000"), Shell("second", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("first")] }));
        await topology.RemoveInstanceAsync(topology["first"]);

        var added = await topology.AddInstanceAsync(Shell("third", "exec sleep 1000"));

        Assert.Equal(InstanceState.Running, added.State);
    }

    [Fact]
    public async Task Servers_that_depend_on_each_other_can_be_stopped()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("primary", "exec sleep 1000"), Shell("follower", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("primary")] }));
        await topology.RemoveInstanceAsync(topology["primary"]);
        await topology.AddInstanceAsync(Shell("primary", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("follower")] });

        Assert.Equal(2, (await topology.StopAsync()).Instances.Count);
    }

    [Fact]
    public async Task An_added_instance_behaves_like_the_others()
    {
        var added = await _topology.AddInstanceAsync(Sleeper("second") with
        {
            DependsOn = [Dependency.OnInstance("first")],
            Arguments = context => ["-c", $"echo up beside port {context.Instances[0].Port}; exec sleep 1000"],
        });

        Assert.Equal(["first", "second"], _topology.Instances.Select(instance => instance.Name));
        Assert.Same(added, _topology["second"]);
        Assert.Equal($"up beside port {_topology["first"].Plan.Allocation.Port}", added.Log.Tail(1)[0].Text);
        Assert.StartsWith(_topology.Workspace.Directory, added.Directories.Root, StringComparison.Ordinal);
        await added.RestartAsync();
        var pid = added.ProcessId!.Value;
        var stop = await _topology.StopAsync();
        Assert.Equal(["second", "first"], stop.Instances.Select(instance => instance.Name));
        Assert.False(Directory.Exists($"/proc/{pid}"));
    }

    [Fact]
    public async Task A_crash_of_an_added_instance_ends_pending_waits()
    {
        var added = await _topology.AddInstanceAsync(Sleeper("second"));
        var wait = _topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token));

        await added.SignalAsync(ProcessSignal.Kill);

        Assert.Equal("second", (await Assert.ThrowsAsync<InstanceCrashedException>(() => wait)).Report.Instance);
        _topology.CrashReports.Accept();
    }

    [Fact]
    public async Task An_added_instance_that_fails_to_start_leaves_the_topology_unchanged()
    {
        var failure = await Assert.ThrowsAsync<InstanceCrashedException>(() => _topology.AddInstanceAsync(Shell("broken", "echo no such option >&2; exit 3") with { Readiness = Condition.LogLine("^up") }));

        Assert.Equal(3, failure.Report.Exit.ExitCode);
        Assert.Equal(["first"], _topology.Instances.Select(instance => instance.Name));
        await _topology.CancelOnCrashAsync(static _ => Task.CompletedTask);
        Assert.Equal("broken", (await _topology.AddInstanceAsync(Sleeper("broken"))).Name);
    }

    [Fact]
    public async Task Removing_an_instance_releases_its_port()
    {
        var port = FindFreePort();
        var spec = Sleeper("second") with { Ports = [new PortSpec("main", port)] };
        var added = await _topology.AddInstanceAsync(spec);

        var taken = await Assert.ThrowsAsync<SpecException>(() => _topology.AddInstanceAsync(spec with { Name = "third" }));
        Assert.Contains($"Port {port} of 'third' is in use by 'second'", taken.Message, StringComparison.Ordinal);
        Assert.True((await _topology.RemoveInstanceAsync(added)).IsClean);

        Assert.Equal(port, (await _topology.AddInstanceAsync(spec with { Name = "third" })).Endpoint!.Port);
        await Assert.ThrowsAsync<ArgumentException>(() => _topology.RemoveInstanceAsync(added));
    }

    [Fact]
    public async Task Two_instances_cannot_use_the_same_port()
    {
        var port = new PortSpec("main", FindFreePort());

        var taken = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.StartAsync(Topology(Sleeper("one") with { Ports = [port] }, Sleeper("two") with { Ports = [port] })));

        Assert.Contains($"Port {port.Number} of 'two' is in use by 'one'", taken.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_use_is_rejected_with_the_process_that_holds_it()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;

        var taken = await Assert.ThrowsAsync<SpecException>(() => _topology.AddInstanceAsync(Sleeper("second") with { Ports = [new PortSpec("main", port)] }));

        Assert.Contains($"(pid {Environment.ProcessId})", taken.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_instance_can_restart_with_a_changed_plan_on_the_same_port()
    {
        var instance = _topology["first"];
        var endpoint = instance.Endpoint;

        await instance.RestartAsync(plan => plan with
        {
            Arguments = ["-c", "echo up again with $COLOUR; exec sleep 1000"],
            Environment = new Dictionary<string, string>(plan.Environment) { ["COLOUR"] = "blue" },
        });

        Assert.Equal("up again with blue", instance.Log.Tail(1)[0].Text);
        Assert.Equal(endpoint, instance.Endpoint);
        await Assert.ThrowsAsync<ArgumentException>(() => instance.RestartAsync(plan => plan with { Allocation = plan.Allocation with { Ports = [] } }));
        Assert.Equal(InstanceState.Running, instance.State);
    }

    [Fact]
    public async Task A_changed_plan_is_discarded_when_it_fails_or_runs_to_completion()
    {
        var instance = _topology["first"];
        var plan = instance.Plan;

        await Assert.ThrowsAsync<InstanceCrashedException>(() => instance.RestartAsync(changed => changed with { Arguments = ["-c", "exit 3"] }));
        Assert.Same(plan, instance.Plan);
        _topology.CrashReports.Accept();

        await instance.RestartAsync(changed => changed with
        {
            Spec = changed.Spec with { RunsToCompletion = true, Readiness = Condition.Launched },
            Arguments = ["-c", "exit 0"],
        });
        Assert.Equal(InstanceState.Stopped, instance.State);
        Assert.Same(plan, instance.Plan);

        await instance.StartAsync();
        Assert.Equal(InstanceState.Running, instance.State);
    }

    [Fact]
    public async Task A_job_that_exits_with_0_no_longer_waits_for_its_readiness()
    {
        var job = Shell("job", "exit 0") with { RunsToCompletion = true, Readiness = Condition.LogLine("never written") };

        var instance = await _topology.AddInstanceAsync(job);

        Assert.Equal(InstanceState.Stopped, instance.State);
        Assert.True(instance.Parts.HasCompleted);
    }

    [Fact]
    public async Task Link_faults_can_be_applied_to_an_added_instance()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Sleeper("first")) with { AllowLinkFaults = true });
        var added = await topology.AddInstanceAsync(Sleeper("second"));

        await using ((await topology.Faults.IsolateAsync(added)).AllowNoEffect())
        {
            Assert.Single(topology.Faults.Active);
        }

        await topology.RemoveInstanceAsync(added);
        await Assert.ThrowsAsync<ArgumentException>(() => topology.Faults.KillAsync(added));
    }

    [Fact]
    public async Task Cleanup_reverts_instances_that_a_test_added_removed_or_changed()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var root = Directory.CreateTempSubdirectory("armadillo-changes-").FullName;
        var fixture = new ShellFixture(root, Sleeper("first"), Sleeper("second"));
        await fixture.StartAsync();
        var topology = fixture.Topology;

        var scope = await run.BeginAsync(new FakeTest("adds"), typeof(object), [fixture], []);
        await topology.AddInstanceAsync(Sleeper("third"));
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        Assert.Equal(["first", "second"], topology.Instances.Select(instance => instance.Name));

        scope = await run.BeginAsync(new FakeTest("removes"), typeof(object), [fixture], []);
        Assert.Same(topology, fixture.Topology);
        await topology.RemoveInstanceAsync(topology["second"]);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        scope = await run.BeginAsync(new FakeTest("last"), typeof(object), [fixture], []);
        Assert.Equal(["first", "second"], fixture.Topology.Instances.Select(instance => instance.Name));
        topology = fixture.Topology;
        await topology["second"].RestartAsync(plan => plan with { Arguments = ["-c", "echo up; exec sleep 999"] });
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        scope = await run.BeginAsync(new FakeTest("after a changed server"), typeof(object), [fixture], []);
        Assert.NotSame(topology, fixture.Topology);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
        Directory.Delete(root, recursive: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CollectDiagnostics_runs_before_the_stop_only_when_the_directory_is_kept(bool isKept)
    {
        var seen = new List<string>();
        var topology = await _container.Starter.StartAsync(Topology(Sleeper("first")) with
        {
            CollectDiagnostics = (_, running, _) =>
            {
                seen.AddRange(running.Select(instance => instance.Name));
                throw new InvalidOperationException("nothing to collect");
            },
        });
        if (isKept)
        {
            topology.Workspace.Keep("a test failed");
        }

        Assert.True((await topology.StopAsync()).IsClean);

        Assert.Equal(isKept ? ["first"] : [], seen);
        Assert.Equal(isKept, topology.Events.Events.OfType<Note>().Any(note => note.Describe() == "before the stop: nothing to collect"));
    }

    private static InstanceSpec Sleeper(string name) => Shell(name, "echo up; exec sleep 1000") with
    {
        Ports = [PortSpec.Main],
        Readiness = Condition.LogLine("^up"),
    };

    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
