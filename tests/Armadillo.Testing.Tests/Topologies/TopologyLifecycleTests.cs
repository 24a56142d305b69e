using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class TopologyLifecycleTests : IAsyncLifetime
{
    private readonly TestServiceContainer _services = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _services.DisposeAsync().AsTask();

    [Fact]
    public async Task An_external_server_is_used_but_not_stopped()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var process = Process.Start("/bin/sleep", "1000");
        try
        {
            var identity = new ProcessIdentity(process.Id, ProcessTable.GetStartTicks(process.Id)!.Value);
            var external = InstanceSpec.ForExternal("given", "external", new Uri($"tcp://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}"), identity) with { Readiness = Condition.Tcp() };
            var topology = await _services.Starter.StartAsync(Topology(
                external, Shell("own", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("given")] }));

            Assert.Equal(InstanceState.Running, topology["given"].State);
            await Assert.ThrowsAsync<TestSkippedException>(() => topology["given"].KillAsync());
            var stop = await topology.StopAsync();

            Assert.True(stop.IsClean);
            Assert.False(process.HasExited);
        }
        finally
        {
            process.Kill();
        }
    }

    [Fact]
    public async Task The_exit_of_an_external_process_is_reported_as_a_crash()
    {
        using var process = Process.Start("/bin/sleep", "1000");
        var identity = new ProcessIdentity(process.Id, ProcessTable.GetStartTicks(process.Id)!.Value);
        await using var topology = await _services.Starter.StartAsync(Topology(
            InstanceSpec.ForExternal("given", "external", new Uri("tcp://127.0.0.1:1"), identity)));
        var never = topology.WaitAsync(Condition.When("never", (_, _) => ValueTask.FromResult((false, "no"))), TimeSpan.FromMinutes(5));

        process.Kill();

        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(() => never);
        Assert.Equal("given", crash.Report.Instance);
    }

    [Fact]
    public async Task Seed_steps_run_in_order_and_a_failing_one_is_named_in_the_error()
    {
        var order = new List<string>();
        var spec = Topology(Shell("one", "exec sleep 1000")) with
        {
            Seeds =
            [
                new SeedStep("schema", (instances, _) => Add($"schema on {instances[0].Name}")),
                new SeedStep("data", (_, _) => throw new InvalidOperationException("no room")),
                new SeedStep("never", (_, _) => Add("never")),
            ],
        };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _services.Starter.StartAsync(spec));

        Assert.Equal(["schema on one"], order);
        Assert.Contains("seed step 'data'", failure.Message, StringComparison.Ordinal);
        Assert.Contains("no room", failure.Message, StringComparison.Ordinal);

        Task Add(string what)
        {
            order.Add(what);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public void Roles_and_instances_can_be_overridden_and_an_unknown_name_lists_the_valid_ones()
    {
        var spec = Topology(Shell("a", "x"), Shell("b", "y"))
            .ReplaceInstancesInRole("shell", i => i with { StartTimeout = TimeSpan.FromSeconds(5) })
            .ReplaceInstance("b", i => i with { Program = "/bin/true" });

        Assert.All(spec.Instances, i => Assert.Equal(TimeSpan.FromSeconds(5), i.StartTimeout));
        Assert.Equal(["/bin/sh", "/bin/true"], spec.Instances.Select(i => i.Program));
        var problem = Assert.Throws<SpecException>(() => spec.ReplaceInstance("c", i => i));
        Assert.Contains("no instance has the name 'c'. There are: a, b.", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topology_starts_again_with_a_new_plan_when_a_port_is_taken()
    {
        var taken = new List<Socket>();
        var created = new List<Topology>();
        var spec = Topology(Shell("server", "") with
        {
            Program = Path.Combine(AppContext.BaseDirectory, "misbehaver"),
            Ports = [PortSpec.Main],
            Arguments = context => ["--listen", context.Self.Port.ToString(CultureInfo.InvariantCulture), "--print", "listening", "--sleep", "1000"],
            Readiness = Condition.LogLine("^listening$"),
        });
        try
        {
            await using var topology = await _services.Starter.StartAsync(spec, t =>
            {
                created.Add(t);
                if (created.Count == 1)
                {
                    // Something that has no lease takes the port between planning and launch.
                    var thief = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                    thief.Bind(new IPEndPoint(IPAddress.Loopback, t["server"].Endpoint!.Port));
                    thief.Listen();
                    taken.Add(thief);
                }
            });

            Assert.Equal(2, created.Count);
            Assert.NotEqual(created[0]["server"].Endpoint, topology["server"].Endpoint);
            Assert.False(Directory.Exists(created[0].Workspace.Directory));
            Assert.Equal(InstanceState.Running, topology["server"].State);
        }
        finally
        {
            taken.ForEach(l => l.Dispose());
        }
    }

    [Fact]
    public async Task An_instance_that_does_not_stop_is_diagnosed_killed_and_reported_as_unclean()
    {
        int? diagnosed = null;
        var topology = await _services.Starter.StartAsync(Topology(
            Shell("stubborn", "trap '' TERM; echo up; while :; do sleep 0.05; done") with
            {
                Readiness = Condition.LogLine("up"),
                Stop = new StopSpec
                {
                    GracePeriod = TimeSpan.FromMilliseconds(200),
                    BeforeKill = (_, pid, _) =>
                    {
                        diagnosed = Directory.Exists($"/proc/{pid}") ? pid : null;
                        return Task.CompletedTask;
                    },
                },
            },
            Shell("good", "exec sleep 1000")));
        var pid = topology["stubborn"].ProcessId;

        var stop = await topology.StopAsync();

        Assert.Equal(pid, diagnosed);
        Assert.False(stop.IsClean);
        var stubborn = Assert.Single(stop.Instances, i => !i.IsClean);
        Assert.True(stubborn is { Name: "stubborn", WasForced: true });
        Assert.Equal(ProcessSignal.Kill, stubborn.Exit!.Signal);
        Assert.Contains("stubborn", stop.KeepReason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Instances_are_killed_when_the_stop_timeout_of_the_topology_expires()
    {
        var topology = await _services.Starter.StartAsync(Topology(
            Shell("stubborn", "trap '' TERM; echo up; while :; do sleep 0.05; done") with { Readiness = Condition.LogLine("up") }) with
        {
            StopTimeout = TimeSpan.FromMilliseconds(300),
        });

        var stop = await topology.StopAsync();

        Assert.Contains(stop.Problems, p => p is TimeoutException);
        Assert.Equal(ProcessSignal.Kill, topology["stubborn"].LastExit!.Signal);
    }

    [Fact]
    public async Task Cancelling_a_start_throws_with_the_callers_token()
    {
        using var cancelled = new CancellationTokenSource();
        Armadillo.Testing.Topology? starting = null;
        var start = _services.Starter.StartAsync(
            Topology(Shell("one", "exec sleep 1000") with { Readiness = Condition.LogLine("never") }), t => starting = t, cancelled.Token);
        await Workbench.WaitUntilAsync(() => starting?.Events.Events.OfType<ConditionObserved>().Any() == true, "no check happened");

        await cancelled.CancelAsync();

        var problem = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
        Assert.Equal(cancelled.Token, problem.CancellationToken);
        var kept = problem.Message.Split("artifacts: ")[1];
        Assert.True(File.Exists(Path.Combine(kept, "events.jsonl")), problem.Message);
    }

    [Fact]
    public async Task Disposing_twice_is_harmless()
    {
        var topology = await _services.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000")));

        await topology.DisposeAsync();
        await topology.DisposeAsync();

        Assert.Equal(InstanceState.Stopped, topology["one"].State);
        Assert.False(Directory.Exists(topology.Workspace.Directory));
    }
}
