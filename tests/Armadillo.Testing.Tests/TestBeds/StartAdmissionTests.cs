using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Armadillo.Testing.Tests.Time;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.TestBeds;

/// <summary>Each server stands for a cluster, which is estimated at 1.5 GiB and then uses 1 GiB of a machine with 3 GiB.</summary>
public sealed class StartAdmissionTests : IAsyncLifetime
{
    private const long Gibibyte = 1L << 30;

    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly ManualTime _time = new();
    private readonly Machine _machine = new();
    private readonly AssemblyRun _run;
    private readonly PooledClasses _classes;

    public StartAdmissionTests()
    {
        TimeProvider time = new TimeWithRealTimers(_time);
        _run = new AssemblyRun(static _ => { }, configure: services => services.AddSingleton(_machine).AddSingleton(time))
        {
            Warn = _warnings.Enqueue,
            GetFreeMemory = () => _machine.Memory - _machine.ServerCount * Gibibyte,
        };
        _classes = new PooledClasses(_run);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _classes.DisposeAsync().AsTask();

    [Fact]
    [Slow]
    public async Task Sixteen_parallel_classes_stay_within_the_memory()
    {
        await Task.WhenAll(Enumerable.Range(0, 16).Select(async number =>
        {
            var cluster = await _classes.BeginAsync<Cluster>();
            var test = await _run.BeginAsync(new FakeTest($"test {number}"), typeof(object), [cluster], []);
            Assert.Empty(await test.EndAsync(TestOutcome.Passed, failure: null));
            await _classes.EndAsync(cluster);
        }));

        Assert.InRange(_machine.MostServers, 1, 2);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_class_does_not_wait_for_its_own_servers()
    {
        await _classes.BeginAsync(typeof(Tuple<Cluster, Cluster<int>, Cluster<long>>));

        Assert.Equal(3, _machine.ServerCount);
        Assert.Contains("1536 MiB of memory are not free, because no other servers", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_class_does_not_wait_for_the_servers_of_the_assembly()
    {
        _machine.Memory = 2 * Gibibyte;
        using (_run.Enter())
        {
            await _run.SharedFixtures.StartAsync(typeof(Cluster<int>));
        }

        await _classes.BeginAsync<Cluster>();

        Assert.Contains("no other servers of this run can stop", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_test_does_not_wait_for_other_classes()
    {
        _machine.Memory = 2 * Gibibyte;
        await _classes.BeginAsync<Cluster>();
        using var entered = _run.Enter();
        var test = await _run.BeginAsync(new FakeTest("test"), typeof(object), [], []);
        test.Enter();

        await using (var own = new Cluster(_machine))
        {
            await own.StartAsync();
        }

        Assert.Contains("would count against its timeout", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Empty(await test.EndAsync(TestOutcome.Passed, failure: null));
    }

    [Theory]
    [InlineData(false, "10 s")]
    [InlineData(true, "120 s")]
    public async Task A_start_goes_on_when_the_other_classes_make_no_progress(bool isInTest, string patience)
    {
        _machine.Memory = 2 * Gibibyte;
        var first = await _classes.BeginAsync<Cluster>();
        var test = isInTest ? await _run.BeginAsync(new FakeTest("stuck"), typeof(object), [first], []) : null;

        var second = _classes.BeginAsync<Cluster>();
        while (_warnings.IsEmpty)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(5);
        }

        await second;
        Assert.Contains($"no test has begun on the other servers for {patience}", Assert.Single(_warnings), StringComparison.Ordinal);
        await (test?.EndAsync(TestOutcome.Passed, failure: null) ?? Task.CompletedTask);
    }

    [Fact]
    public async Task An_unused_topology_of_the_pool_is_stopped_before_a_start_has_to_wait()
    {
        _machine.Memory = 2 * Gibibyte;
        await _classes.EndAsync(await _classes.BeginAsync<SharedCluster>());
        Assert.Equal(1, _machine.ServerCount);

        await _classes.BeginAsync<Cluster>();

        Assert.Equal(1, _machine.MostServers);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task Disposing_a_fixture_ends_its_wait()
    {
        _machine.Memory = 2 * Gibibyte;
        await _classes.BeginAsync<Cluster>();
        using var entered = _run.Enter();
        var waiting = new Cluster(_machine);
        var start = ((ITopologyFixture)waiting).StartAsync();

        await waiting.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
        Assert.Equal(1, _machine.MostServers);
    }

    /// <summary>A waiting start polls for what has no event, such as a fixture that takes its servers. Its patience is manual.</summary>
    private sealed class TimeWithRealTimers(ManualTime time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();
    }

    private sealed class Machine
    {
        private readonly ConcurrentBag<Instance> _servers = [];

        public long Memory { get; set; } = 3 * Gibibyte;

        public int ServerCount => _servers.Count(server => server.Parts.HasProcess);

        public int MostServers { get; private set; }

        public void Add(Instance server)
        {
            lock (_servers)
            {
                _servers.Add(server);
                MostServers = Math.Max(MostServers, ServerCount);
            }
        }
    }

    private class Cluster(Machine machine) : TopologyFixture<ClusterSpec>
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => spec with { OnStarted = machine.Add };

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.ReservedMemoryPerInstance = Gibibyte * 3 / 2);
    }

    private sealed class Cluster<TOther>(Machine machine) : Cluster(machine);

    private sealed class SharedCluster(Machine machine) : Cluster(machine)
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            base.ConfigureServices(services.Configure<TestOptions>(static options => options.Sharing = TopologySharing.EqualSpecs));
    }

    private sealed record ClusterSpec : ITopologySpec
    {
        public Action<Instance>? OnStarted { get; init; }

        public TopologySpec ToTopologySpec() => Shells.Topology(Shells.Shell("cluster", "exec sleep 1000")) with
        {
            Seeds = [new SeedStep("memory", (instances, _) => Task.Run(() => OnStarted!((Instance)instances[0]), CancellationToken.None))],
        };
    }
}
