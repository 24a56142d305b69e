using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Instances;

/// <summary>User code that throws or hangs fails only its own step, and the error names it.</summary>
public sealed class UserCodeTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private readonly TestServiceContainer _container = new();
    private readonly ManualResetEventSlim _testEnded = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _testEnded.Set();
        await _container.DisposeAsync();
        _testEnded.Dispose();
    }

    [Fact]
    public async Task A_crash_is_reported_even_when_every_analysis_callback_throws()
    {
        var topology = await StartAsync(Shell("victim", "echo short; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("short"),
            IsImportantLogLine = line => line[24] == 'E',
            ExplainExit = _ => throw new InvalidOperationException("no explanation"),
            IsPortConflict = (_, lines) => lines[99].Length > 0,
        });

        var report = await CrashAsync(topology);

        Assert.Equal("short", Assert.Single(report.LastLines).Text);
        Assert.Equal(
            ["ExplainExit", "IsImportantLogLine", "IsPortConflict"],
            report.AnalysisErrors.Select(problem => problem.Split(' ')[0]).Order(StringComparer.Ordinal));
        Assert.Contains("no explanation", report.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_is_reported_even_when_an_analysis_callback_hangs()
    {
        var topology = await StartAsync(Shell("victim", "exec sleep 1000") with { ExplainExit = _ => Hang<string>() });

        var report = await CrashAsync(topology);

        Assert.Contains("ExplainExit", Assert.Single(report.AnalysisErrors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_log_subscriber_that_throws_is_removed_and_does_not_affect_others()
    {
        var topology = await StartAsync(Shell("one", "while read -r line; do echo $line; done < in; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("c"),
            Prepare = (plan, token) => File.WriteAllTextAsync(Path.Combine(plan.Self.Directories.Root, "in"), "a\nb\nc\n", token),
        });
        var calls = 0;
        using var bad = topology["one"].Log.Subscribe(_ =>
        {
            calls++;
            throw new InvalidOperationException("bad subscriber");
        });
        var lines = new List<string>();
        using (topology["one"].Log.Subscribe(line => lines.Add(line.Text)))
        {
            await topology["one"].RestartAsync().WaitAsync(WaitTimeout);
        }

        Assert.Equal(["a", "b", "c"], lines);
        await WaitForNoteAsync(topology, "bad subscriber");
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task Event_subscribers_that_throw_or_hang_do_not_block_the_topology()
    {
        await using var topology = await _container.Starter.StartAsync(Topology(Shell("one", "exec sleep 1000")), created =>
        {
            created.Events.Subscribe(_ => throw new InvalidOperationException("bad subscriber"));
            created.Events.Subscribe(_ => Hang<int>());
        }).WaitAsync(WaitTimeout);

        await WaitForNoteAsync(topology, "bad subscriber");
        Assert.True((await topology.StopAsync().WaitAsync(WaitTimeout)).IsClean);
    }

    [Fact]
    public async Task A_logger_that_throws_does_not_affect_the_topology()
    {
        // Like a logger that writes to the output of a finished test.
        await using var provider = new ServiceCollection()
            .AddLogging(logging => logging.SetMinimumLevel(LogLevel.Trace).AddProvider(new ThrowingLoggers()))
            .AddArmadillo(options => options.RootDirectory = _container.Root)
            .BuildServiceProvider();

        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(Shell("one", "exec sleep 1000")));

        Assert.True((await topology.StopAsync()).IsClean);
        Assert.DoesNotContain(topology.Events.Events, happened => happened is Note);
    }

    [Fact]
    [Slow]
    public async Task A_stop_request_that_never_returns_is_followed_by_the_signal()
    {
        var topology = await StartAsync(Shell("deaf", "exec sleep 1000") with
        {
            Stop = new StopSpec { Request = (_, _) => Task.Delay(Timeout.Infinite, CancellationToken.None), GracePeriod = TimeSpan.FromSeconds(4), IsSignalExitClean = true },
        });

        var stop = await topology["deaf"].StopAsync().WaitAsync(WaitTimeout);

        Assert.Equal((true, ProcessSignal.Terminate), (stop.IsClean, stop.Exit?.Signal));
        Assert.Contains(topology.Events.Events.OfType<Note>(), note => note.Text.Contains("the request to stop", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stop_request_that_never_returns_is_abandoned_when_the_process_exits()
    {
        var topology = await StartAsync(Shell("ends", "exec sleep 1000") with
        {
            Stop = new StopSpec
            {
                Request = async (target, _) =>
                {
                    await ((Armadillo.Testing.Instance)target).SignalAsync(ProcessSignal.Terminate, CancellationToken.None);
                    Hang<int>();
                },
                GracePeriod = TimeSpan.FromHours(1),
                IsSignalExitClean = true,
            },
        });

        Assert.True((await topology["ends"].StopAsync().WaitAsync(WaitTimeout)).IsClean);
    }

    [Fact]
    [Slow]
    public async Task A_wait_times_out_even_when_its_condition_ignores_cancellation()
    {
        var topology = await StartAsync(Shell("one", "exec sleep 1000"));

        var failure = await Assert.ThrowsAsync<WaitTimeoutException>(() => topology
            .WaitAsync(Condition.When("blocked", (_, _) => Hang<ValueTask<(bool, string)>>()), TimeSpan.FromMilliseconds(300)).WaitAsync(WaitTimeout));

        Assert.Contains("blocked", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Arguments of 'one'")]
    [InlineData("Environment of 'one'")]
    [InlineData("Prepare of 'one'")]
    [InlineData("Prepare of topology 'shells'")]
    public async Task A_planning_callback_that_throws_or_hangs_is_named_in_the_error(string name)
    {
        var thrown = await Assert.ThrowsAsync<SpecException>(
            () => PlanAsync(() => throw new InvalidOperationException("boom"), WaitTimeout));
        var hung = await GrowingTimeout.ThrowsAsync<SpecException>(
            TimeSpan.FromSeconds(1), timeout => PlanAsync(() => Hang<int>(), timeout), name);

        Assert.Contains(name, thrown.Message, StringComparison.Ordinal);
        Assert.Contains("boom", thrown.Message, StringComparison.Ordinal);
        Assert.Contains("did not return", hung.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateDirectories(_container.Root));

        Task PlanAsync(Action fail, TimeSpan timeout) =>
            _container.Starter.StartAsync(CreateFailingSpec(name, fail) with { StartTimeout = timeout }).WaitAsync(WaitTimeout);
    }

    [Fact]
    public async Task A_seed_step_that_never_returns_is_named_in_the_error()
    {
        var spec = Topology(Shell("one", "exec sleep 1000")) with
        {
            Seeds = [new SeedStep("schema", (_, _) => Task.Delay(Timeout.Infinite, CancellationToken.None))],
        };

        await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(2),
            timeout => _container.Starter.StartAsync(spec with { StartTimeout = timeout }).WaitAsync(WaitTimeout),
            "seed step 'schema'");
    }

    private static TopologySpec CreateFailingSpec(string name, Action fail)
    {
        var one = Shell("one", "exec sleep 1000");
        var spec = Topology(one);
        return name switch
        {
            "Arguments of 'one'" => spec with { Instances = [one with { Arguments = _ => Fail<string>(fail) }] },
            "Environment of 'one'" => spec with { Instances = [one with { Environment = _ => Fail<KeyValuePair<string, string>>(fail) }] },
            "Prepare of 'one'" => spec with { Instances = [one with { Prepare = (_, _) => Task.FromResult(Fail<int>(fail).Count()) }] },
            _ => spec with { Prepare = (_, _) => Task.FromResult(Fail<int>(fail).Count()) },
        };
    }

    /// <summary>Fails only when it is enumerated, because it is an iterator.</summary>
    private static IEnumerable<T> Fail<T>(Action fail)
    {
        fail();
        yield break;
    }

    private static async Task<CrashReport> CrashAsync(Topology topology)
    {
        var waiting = topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token));
        await topology["victim"].SignalAsync(ProcessSignal.Kill);
        return (await Assert.ThrowsAsync<InstanceCrashedException>(() => waiting.WaitAsync(WaitTimeout))).Report;
    }

    private static async Task WaitForNoteAsync(Topology topology, string text)
    {
        using var limit = new CancellationTokenSource(WaitTimeout);
        while (!topology.Events.Events.OfType<Note>().Any(note => note.Text.Contains(text, StringComparison.Ordinal)))
        {
            await Task.Delay(10, limit.Token);
        }
    }

    private Task<Topology> StartAsync(InstanceSpec instance) => _container.Starter.StartAsync(Topology(instance)).WaitAsync(WaitTimeout);

    private sealed class ThrowingLoggers : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new InvalidOperationException("There is no currently active test.");

        public void Dispose()
        {
        }
    }

    private T Hang<T>()
    {
        _testEnded.Wait();
        return default!;
    }
}
