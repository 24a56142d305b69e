using Armadillo.Testing.Adapters;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Topologies;

/// <summary>The option SilenceTimeout.</summary>
[Slow]
public sealed class SilenceTests
{
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromDays(10);

    private readonly SkippingTime _time = new();

    /// <summary>Whether the timer for the silence is set. All other timers are much shorter or much longer.</summary>
    private bool IsWatching => _time.HasTimer(TimeSpan.FromMinutes(10), SilenceTimeout * 2);

    [Fact]
    public async Task A_start_in_which_nothing_happens_ends_and_says_where_the_server_is()
    {
        await using var container = CreateContainer();
        var quiet = Shells.Shell("quiet", "exec sleep 1000") with { Readiness = Condition.LogLine("never"), StartTimeout = StartTimeout };
        Topology? topology = null;
        var start = container.Starter.StartAsync(Shells.Topology(quiet) with { StartTimeout = StartTimeout }, t => topology = t);
        await Workbench.WaitUntilAsync(() => topology?.Events.Events.OfType<ConditionObserved>().Any() == true, "no check happened");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => SkipSilenceAsync(start));

        Assert.Matches(@"The start of topology 'shells' was silent for 3600 s \(SilenceTimeout\): quiet", failure.Message);
    }

    [Fact]
    public async Task A_start_that_waits_without_a_server_says_so()
    {
        await using var container = CreateContainer();
        var spec = Shells.Topology(Shells.Shell("once", "exit 0") with { RunsToCompletion = true });
        var wasChecked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var neverReady = Condition.When("it never is", (_, _) =>
        {
            wasChecked.TrySetResult();
            return ValueTask.FromResult((false, "no"));
        });
        var start = container.Starter.StartAsync(spec with { Readiness = neverReady, StartTimeout = StartTimeout });
        await wasChecked.Task.WaitAsync(Workbench.TimeoutToken);

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => SkipSilenceAsync(start));

        Assert.Contains("was silent for 3600 s (SilenceTimeout): no server is running.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_goes_on_logging_is_not_silent()
    {
        await using var container = CreateContainer();
        var script = "for i in 1 2 3; do until [ -e go-$i ]; do sleep 0.02; done; echo step $i; done; exec sleep 1000";
        var busy = Shells.Shell("busy", script) with { Readiness = Condition.LogLine("^step 3$"), StartTimeout = StartTimeout };
        Topology? starting = null;
        var start = container.Starter.StartAsync(Shells.Topology(busy) with { StartTimeout = StartTimeout }, t => starting = t);
        await Workbench.WaitUntilAsync(
            () => IsWatching && starting?.Events.Events.OfType<ConditionObserved>().Any() == true, "no check happened");

        // Each pause is shorter than the timeout; together they are twice as long.
        var server = starting!["busy"];
        foreach (var step in new[] { "1", "2", "3" })
        {
            _time.Skip(TimeSpan.FromMinutes(40));
            await Workbench.WaitUntilAsync(() => IsWatching, "the start was taken for silent");
            await File.WriteAllTextAsync(Path.Combine(server.Directories.Root, $"go-{step}"), "");
            await Workbench.WaitUntilAsync(() => server.Log.Tail(1).Any(line => line.Text == $"step {step}"), "the line is missing");
        }

        await using var topology = await start;
        Assert.Equal(TopologyState.Running, topology.State);
    }

    [Fact]
    public async Task A_test_in_which_nothing_happens_ends_and_says_where_the_servers_are()
    {
        var root = Directory.CreateTempSubdirectory("armadillo-silence-").FullName;
        await using (var run = new AssemblyRun(static _ => { }))
        {
            using var entered = run.Enter();
            var fixture = new ShellFixture(root, Shells.Shell("idle", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") })
            {
                AddServices = services => services
                    .AddSingleton<TimeProvider>(_time)
                    .Configure<ArmadilloOptions>(options => options.Lifecycle.SilenceTimeout = SilenceTimeout),
            };
            await fixture.StartAsync();
            var scope = await run.BeginAsync(new FakeTest("waits"), typeof(object), [fixture], []);
            var body = new TaskCompletionSource();

            var waiting = scope.WaitForBodyAsync(body.Task, body.SetResult);
            var failure = await Assert.ThrowsAsync<TimeoutException>(() => SkipSilenceAsync(waiting));

            // Without dotnet-dump, the reason why the test itself has no stacks comes before the server.
            Assert.Matches(@"^The test was silent for 3600 s \(SilenceTimeout\): .*\bidle\b", failure.Message);
            Assert.Empty(await scope.EndAsync(TestOutcome.Failed, failure));
            await fixture.StopAsync();
        }

        Directory.Delete(root, recursive: true);
    }

    private TestServiceContainer CreateContainer() => new(options => options.Lifecycle.SilenceTimeout = SilenceTimeout, _time);

    /// <summary>Skips the timeout until the operation ends. Once may not be enough, because a late event starts the time again.</summary>
    private async Task SkipSilenceAsync(Task operation)
    {
        for (var skips = 0; !operation.IsCompleted; skips++)
        {
            await Workbench.WaitUntilAsync(() => operation.IsCompleted || IsWatching, "the silence is not watched");
            if (!operation.IsCompleted)
            {
                Assert.True(skips < 20, "the silence is not noticed");
                _time.Skip(SilenceTimeout);
            }
        }

        await operation;
    }
}
