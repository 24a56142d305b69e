using System.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Time;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Health;

public sealed class HealthTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task Consecutive_failures_make_an_instance_unhealthy_and_one_success_makes_it_healthy()
    {
        var sick = false;
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000") with
        {
            Health = CreateHealthSpec(Condition.When("not sick", (_, _) => ValueTask.FromResult((!Volatile.Read(ref sick), sick ? "fever" : "fine")))),
        }));
        await WaitForHealthAsync(topology["one"], InstanceHealth.Healthy);

        Volatile.Write(ref sick, true);
        await WaitForHealthAsync(topology["one"], InstanceHealth.Unhealthy);
        Volatile.Write(ref sick, false);
        await WaitForHealthAsync(topology["one"], InstanceHealth.Healthy);

        await WaitUntilAsync(() => topology.Events.Events.OfType<HealthChanged>().Count() >= 3);
        var changes = topology.Events.Events.OfType<HealthChanged>().Select(e => $"{e.From}-{e.To}");
        Assert.Equal(["Unknown-Healthy", "Healthy-Unhealthy", "Unhealthy-Healthy"], changes);
        Assert.Contains(topology.Events.Events.OfType<HealthChanged>(), e => e.Detail == "fever");
        Assert.Empty(topology.CrashReports.All);
    }

    [Fact]
    [Needs("kill")]
    public async Task A_server_without_a_health_spec_that_is_suspended_from_outside_raises_an_alert()
    {
        await using var container = new TestServiceContainer(options => options.Lifecycle.HealthInterval = TimeSpan.FromMilliseconds(50));
        await using var topology = await container.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000"), Shell("off", "exec sleep 1000") with { Health = HealthSpec.None }));
        await WaitForHealthAsync(topology["one"], InstanceHealth.Healthy);

        Process.Start("kill", ["-STOP", $"{topology["one"].ProcessId}"]).WaitForExit();
        await WaitUntilAsync(() => topology.Events.Events.OfType<AlertRaised>().Any());

        Assert.Contains("one is suspended from outside", Assert.Single(topology.Events.Events.OfType<AlertRaised>()).Text, StringComparison.Ordinal);
        Assert.Equal([InstanceHealth.Unhealthy, InstanceHealth.Healthy], (await topology.CheckHealthAsync()).Select(result => result.Health));
        Assert.Equal(InstanceHealth.Unknown, topology["off"].Health);
        Process.Start("kill", ["-CONT", $"{topology["one"].ProcessId}"]).WaitForExit();
        await WaitForHealthAsync(topology["one"], InstanceHealth.Healthy);
        await topology["off"].StopAsync();
        Assert.Equal("off is stopped (killed by SIGTERM).", (await topology.CheckHealthAsync())[1].Detail);
    }

    [Fact]
    public async Task A_server_with_an_HTTP_readiness_is_asked_again_while_it_runs()
    {
        using var listener = new System.Net.HttpListener();
        using (var lease = Armadillo.Testing.Network.PortLeases.LeaseFrom(21500))
        {
            listener.Prefixes.Add($"http://127.0.0.1:{lease.Port}/");
            listener.Start();
        }

        var status = 200;
        var serving = Task.Run(async () =>
        {
            while (listener.IsListening)
            {
                var context = await listener.GetContextAsync();
                context.Response.StatusCode = Volatile.Read(ref status);
                context.Response.Close();
            }
        });
        await using var container = new TestServiceContainer(options => options.Lifecycle.HealthInterval = TimeSpan.FromMilliseconds(50));
        var server = InstanceSpec.ForExternal("web", "web", new Uri(listener.Prefixes.Single())) with { Readiness = Condition.Tcp().Then(Condition.Http("/ready")) };
        await using var topology = await container.Starter.StartAsync(Topology(server));
        await WaitForHealthAsync(topology["web"], InstanceHealth.Healthy);

        Volatile.Write(ref status, 500);
        await WaitForHealthAsync(topology["web"], InstanceHealth.Unhealthy);

        listener.Close();
        await serving.ContinueWith(static _ => { }, TaskScheduler.Default);
    }

    [Fact]
    public async Task A_dependent_can_wait_until_its_dependency_is_healthy()
    {
        var checks = 0;
        await using var topology = await _container.Starter.StartAsync(Topology(
            Shell("base", "exec sleep 1000") with
            {
                Health = CreateHealthSpec(Condition.When("third check", (_, _) => ValueTask.FromResult((Interlocked.Increment(ref checks) >= 3, "checked")))) with { Retries = 10 },
            },
            Shell("dependent", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("base", DependencyCondition.Healthy)] }));

        var order = topology.Events.Events.Where(e => e is HealthChanged || e is InstanceLaunched { Instance: "dependent" }).ToList();
        Assert.IsType<HealthChanged>(order[0]);
        Assert.IsType<InstanceLaunched>(order[1]);
    }

    [Fact]
    public async Task The_start_times_out_when_a_dependency_never_becomes_healthy()
    {
        var spec = Topology(
            Shell("base", "exec sleep 1000") with { Health = CreateHealthSpec(Condition.When("fever", (_, _) => ValueTask.FromResult((false, "39 degrees")))) },
            Shell("dependent", "exec sleep 1000") with { DependsOn = [Dependency.OnInstance("base", DependencyCondition.Healthy)] });

        var failure = await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(2), timeout => _container.Starter.StartAsync(spec with { StartTimeout = timeout }), "39 degrees");

        Assert.Contains("'dependent' was not started in time, because instance 'base' did not become healthy: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_suspended_instance_is_not_probed()
    {
        var (checks, otherChecks) = (0, 0);
        await using var topology = await _container.Starter.StartAsync(Topology(
            CreateProbed("one", () => Interlocked.Increment(ref checks)),
            CreateProbed("other", () => Interlocked.Increment(ref otherChecks))));
        await WaitForHealthAsync(topology["one"], InstanceHealth.Healthy);

        await topology["one"].SuspendAsync();
        var (before, otherBefore) = (Volatile.Read(ref checks), Volatile.Read(ref otherChecks));
        await WaitUntilAsync(() => Volatile.Read(ref otherChecks) >= otherBefore + 10);

        // One check may have been under way.
        Assert.InRange(Volatile.Read(ref checks), before, before + 1);
        await topology["one"].ResumeAsync();
        await WaitUntilAsync(() => Volatile.Read(ref checks) > before + 2);
        Assert.Equal(InstanceHealth.Healthy, topology["one"].Health);
    }

    [Fact]
    [Slow]
    public async Task An_unhealthy_instance_is_restarted_according_to_its_policy()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "echo $$ > pid; exec sleep 1000") with
        {
            Health = CreateHealthSpec(Condition.When("no file named sick", (context, _) =>
                ValueTask.FromResult((!File.Exists(Path.Combine(context.Target.Directories.Root, "sick")), "checked")))) with
            { RestartWhenUnhealthy = true },
            Restart = new RestartPolicy { Limit = 1, FirstDelay = TimeSpan.FromMilliseconds(10) },
        }));
        var one = topology["one"];
        var first = one.ProcessId;
        var mark = Path.Combine(one.Directories.Root, "sick");
        await WaitForHealthAsync(one, InstanceHealth.Healthy);

        File.WriteAllText(mark, "");
        await WaitUntilAsync(() => topology.Events.Events.OfType<InstanceRetried>().Any());
        File.Delete(mark);
        await WaitUntilAsync(() => one.State == InstanceState.Running && one.ProcessId != first);
        await WaitForHealthAsync(one, InstanceHealth.Healthy);
        Assert.Empty(topology.CrashReports.All);
    }

    private static HealthSpec CreateHealthSpec(Condition condition) => new() { Condition = condition, Interval = TimeSpan.FromMilliseconds(20), Retries = 3 };

    private static InstanceSpec CreateProbed(string name, Func<int> countCheck) => Shell(name, "exec sleep 1000") with
    {
        Health = CreateHealthSpec(Condition.When("check", (_, _) => ValueTask.FromResult((countCheck() > 0, "checked")))),
    };

    private static Task WaitForHealthAsync(Instance instance, InstanceHealth health) => WaitUntilAsync(() => instance.Health == health);

    private static async Task WaitUntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        while (!condition())
        {
            await Task.Delay(5, timeout.Token);
        }
    }
}
