using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.Tests.Processes;
using Armadillo.Testing.Tests.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.TestBeds;

/// <summary>The clock of the pool stands still, so a start costs nothing unless a test says so.</summary>
public sealed class PoolTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly Choices _choices = new();
    private readonly ManualTime _time = new();
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly AssemblyRun _run;
    private readonly PooledClasses _classes;

    public PoolTests()
    {
        _run = new AssemblyRun(static _ => { }, configure: services => services.AddSingleton(_choices).AddSingleton<TimeProvider>(_time))
        {
            Warn = _warnings.Enqueue,
        };
        _classes = new PooledClasses(_run);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(8, 4)]
    public async Task A_pool_stays_within_its_size_and_the_running_classes(int size, int expected)
    {
        var preparationCount = 0;
        _choices.Size = size;
        _choices.OnStarted = () => Interlocked.Increment(ref preparationCount);
        var topologies = new HashSet<Topology>();

        for (var round = 0; round < 2; round++)
        {
            var fixtures = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _classes.BeginAsync<Sleeper>()));
            topologies.UnionWith(fixtures.Select(fixture => fixture.Topology));
            await Task.WhenAll(fixtures.Select(_classes.EndAsync));
        }

        Assert.Equal(expected, topologies.Count);
        Assert.Equal(expected, preparationCount);
    }

    [Fact]
    public async Task A_pool_does_not_grow_if_OnStartedAsync_may_have_written_to_a_static_field()
    {
        var (first, second) = (await _classes.BeginAsync<PublishingSleeper>(), await _classes.BeginAsync<PublishingSleeper>());

        Assert.Same(PublishingSleeper.Published, first.Topology);
        Assert.Same(PublishingSleeper.Published, second.Topology);
        Assert.Contains("has a writable static field", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_further_topology_is_refused_if_a_flag_in_another_class_skips_its_seed()
    {
        await _classes.BeginAsync<SeedsOnce>();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(_classes.BeginAsync<SeedsOnce>);

        Assert.Contains("remove the static flag", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(59, false)]
    [InlineData(60, true)]
    public async Task A_class_waits_as_long_as_a_start_would_take(int waitedSeconds, bool grows)
    {
        _choices.OnStarted = () => _time.Advance(TimeSpan.FromSeconds(60));
        var first = await _classes.BeginAsync<Sleeper>();
        var topology = first.Topology;
        var second = _classes.BeginAsync<Sleeper>();
        await Workbench.WaitUntilAsync(() => _time.ActiveTimerCount > 0, "the class does not wait");

        _time.Advance(TimeSpan.FromSeconds(waitedSeconds));
        await (grows ? second : _classes.EndAsync(first));

        Assert.Equal(grows, (await second).Topology != topology);
    }

    [Fact]
    public void The_waits_of_all_classes_count_towards_a_start() => Assert.Equal(
        TimeSpan.FromSeconds(2),
        WaitingRequest.GetPatience(TimeSpan.FromSeconds(10), earlierWaits: TimeSpan.FromSeconds(4), waiterCount: 3));

    [Fact]
    public async Task The_equal_fixtures_of_one_class_have_the_same_topology()
    {
        var other = await _classes.BeginAsync<Sleeper>();

        var fixtures = await _classes.BeginAsync(typeof(Tuple<Sleeper, OtherSleeper>));

        Assert.NotSame(other.Topology, Assert.Single(fixtures.Select(fixture => ((Sleeper)fixture).Topology).Distinct()));
    }

    [Fact]
    public async Task Named_work_runs_once_for_each_topology()
    {
        var count = 0;
        var results = new List<int>();

        for (var index = 0; index < 4; index++)
        {
            results.Add(await (await _classes.BeginAsync<Sleeper>()).OnceAsync("seed", _ => Task.FromResult(++count)));
        }

        Assert.Equal([1, 2, 1, 2], results);
    }

    [Fact]
    public Task Classes_that_share_their_data_stay_together()
    {
        _choices.SharesData = true;
        return AssertOneTopologyAsync();
    }

    [Fact]
    public async Task Without_memory_the_classes_take_turns()
    {
        _choices.Memory = 1;
        var testBed = ((ITopologyFixture)await _classes.BeginAsync<Sleeper>()).TestBed!;
        _run.GetFreeMemory = static () => 0;

        Assert.Same(testBed.Topology, (await _classes.BeginAsync<Sleeper>()).Topology);
        Assert.Contains("no memory", testBed.CauseOfTurns.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_a_fixed_port_the_classes_take_turns_and_the_run_says_why()
    {
        // Below the ports that the system and the library hand out.
        const int Port = 9124;
        _choices.Spec = _choices.Spec with
        {
            Adjust = static spec => spec with { Instances = [spec.Instances[0] with { Ports = [new PortSpec("main", Port)] }] },
        };

        await AssertOneTopologyAsync();

        Assert.Equal([$"[Sleeper] its test classes take turns, because port {Port} cannot be used by two topologies at once"], _warnings);
    }

    [Fact]
    public async Task When_a_second_server_cannot_start_the_classes_take_turns()
    {
        _choices.Spec = new ServerSpec("sh", "-c", $"mkdir {_choices.Root}/lock && echo ready && exec sleep 1000")
        {
            Readiness = Condition.LogLine("^ready"),
        };

        await AssertOneTopologyAsync();

        Assert.Contains("because another topology failed to start", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fixtures_that_took_turns_in_a_pool_of_one_are_told_the_setting()
    {
        _choices.Size = 1;
        await _classes.BeginAsync<Sleeper>();
        var testBed = ((ITopologyFixture)await _classes.BeginAsync<Sleeper>()).TestBed!;
        _run.TimeSummary.AddWait("Sleeper", new TimeLoss("of earlier tests", ""), testBed.Order, TimeSpan.FromHours(1));
        testBed.NoteTestBegun();

        await testBed.EnterAsync(isShared: false, CancellationToken.None);
        var next = testBed.EnterAsync(isShared: false, CancellationToken.None);
        await Task.Yield();
        testBed.Leave();
        await next;
        testBed.Leave();

        var line = Assert.Single(_run.TimeSummary.Describe(TimeSpan.FromHours(3)));
        Assert.Matches("tests waited for their turn .* equal fixtures share one topology.* Tests:PoolSize", line);
        Assert.Empty(_run.TimeSummary.Describe(TimeSpan.FromHours(5)));
    }

    [Fact]
    public async Task The_servers_of_a_failed_seed_go_to_no_other_class()
    {
        Topology? seeded = null;
        _choices.OnStarted = () =>
        {
            seeded = _run.Fixtures[0].TestBed!.Topology;
            throw new IOException("on purpose");
        };
        await Assert.ThrowsAsync<IOException>(_classes.BeginAsync<Sleeper>);
        _choices.OnStarted = null;

        Assert.NotSame(seeded, (await _classes.BeginAsync<Sleeper>()).Topology);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _classes.DisposeAsync();
        Directory.Delete(_choices.Root, recursive: true);
    }

    private async Task AssertOneTopologyAsync() =>
        Assert.Same((await _classes.BeginAsync<Sleeper>()).Topology, (await _classes.BeginAsync<Sleeper>()).Topology);

    [Armadillo.Testing.Kits.FingerprintIgnore]
    private sealed class Choices
    {
        public string Root { get; } = Directory.CreateTempSubdirectory("armadillo-pool-").FullName;

        public int Size { get; set; } = 2;

        public bool SharesData { get; set; }

        public long Memory { get; set; }

        public ServerSpec Spec { get; set; } = new("sleep", "1000");

        public Action? OnStarted { get; set; }
    }

    private class Sleeper(Choices choices) : ServerFixture("sleep")
    {
        public override bool TestsShareData => choices.SharesData;

        protected override ServerSpec Configure(ServerSpec spec) => choices.Spec;

        protected override void ConfigureServices(IServiceCollection services)
        {
            PooledClasses.UsePool(services, choices.Size);
            services.Configure<TestOptions>(options => options.ReservedMemoryPerInstance = choices.Memory);
            services.Configure<ArmadilloOptions>(options => options.RootDirectory = choices.Root);
            services.Configure<TestOptions>(options => options.Sharing = TopologySharing.EqualSpecs);
        }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            choices.OnStarted?.Invoke();
            return Task.CompletedTask;
        }
    }

    private sealed class OtherSleeper(Choices choices) : Sleeper(choices);

    private sealed class SeedsOnce(Choices choices) : Sleeper(choices)
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Seed.Target ??= Topology);

        private static class Seed
        {
            public static Topology? Target { get; set; }
        }
    }

    private sealed class PublishingSleeper(Choices choices) : Sleeper(choices)
    {
        public static Topology? Published { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Published = Topology);
    }
}
