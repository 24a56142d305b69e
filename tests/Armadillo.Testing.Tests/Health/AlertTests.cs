using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Health;

/// <summary>An alert is an event. With the option FailOnAlerts it also fails the test.</summary>
public sealed class AlertTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task An_instance_that_does_not_stop_raises_an_alert()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("deaf", "trap '' TERM; echo up; while :; do sleep 1; done") with
        {
            Readiness = Condition.LogLine("up"),
            Stop = new StopSpec { GracePeriod = TimeSpan.FromMilliseconds(50) },
        }));

        await topology.StopAsync();

        Assert.Equal((AlertKind.StopTimeout, "deaf did not stop in time"), KindAndText(Assert.Single(topology.Events.Events.OfType<AlertRaised>())));
    }

    [Fact]
    public async Task An_instance_that_is_not_ready_in_time_raises_an_alert()
    {
        Topology? created = null;
        var spec = Topology(Shell("slow", "exec sleep 1000") with { Readiness = Condition.LogLine("never"), StartTimeout = TimeSpan.FromMilliseconds(50) });

        await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(spec, topology => created = topology));

        Assert.Equal(AlertKind.StartTimeout, Assert.Single(created!.Events.Events.OfType<AlertRaised>()).Alert);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task An_unhealthy_instance_fails_the_test_only_with_FailOnAlerts(bool failOnAlerts, int failures)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        var sick = false;
        var fixture = new ShellFixture(_container.Root, Shell("one", "exec sleep 1000") with
        {
            Health = new HealthSpec
            {
                Condition = Condition.When("not sick", (_, _) => ValueTask.FromResult((!Volatile.Read(ref sick), sick ? "fever" : "fine"))),
                Interval = TimeSpan.FromMilliseconds(5),
                Retries = 2,
            },
        })
        {
            Options = options => options.FailOnAlerts = failOnAlerts,
        };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("watches"), typeof(object), [fixture], []);

        Volatile.Write(ref sick, true);
        await fixture.Topology.WaitAsync(
            Condition.When("an alert", (_, _) => ValueTask.FromResult((fixture.Topology.Events.Events.Any(e => e is AlertRaised), "none"))), WaitTimeout);
        var problems = await scope.EndAsync(TestOutcome.Passed, null);

        Assert.Equal(failures, problems.Count);
        Assert.All(problems, problem => Assert.Equal("The test raised an alert: one is unhealthy: fever.", problem.Message));
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_process_that_reaches_the_limits_of_the_options_raises_alerts()
    {
        await using var container = new TestServiceContainer(options =>
            (options.Lifecycle.MeasurementInterval, options.Lifecycle.MaxMemory, options.Lifecycle.MaxProcessors) = (TimeSpan.FromMilliseconds(50), 1 << 20, 0.01));
        await using var topology = await container.Starter.StartAsync(Topology(Shell("greedy", "while :; do :; done")));

        await topology.WaitAsync(Condition.When("both alerts", (_, _) => ValueTask.FromResult((topology.Events.Events.OfType<AlertRaised>().Count() >= 2, "fewer"))), WaitTimeout);

        var alerts = topology.Events.Events.OfType<AlertRaised>().Select(KindAndText).ToList();
        Assert.Contains(alerts, alert => alert.Kind == AlertKind.ProcessorLimit && alert.Text.EndsWith("of 0.01 processors", StringComparison.Ordinal));
        Assert.Contains(alerts, alert => alert.Kind == AlertKind.MemoryLimit && alert.Text.EndsWith("of 1 MiB", StringComparison.Ordinal));
    }

    private static (AlertKind Kind, string Text) KindAndText(AlertRaised alert) => (alert.Alert, alert.Text);
}
