using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>Tests the data that fixtures create in <c>OnStartedAsync</c>.</summary>
public sealed class FixtureDataTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-preparation-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Two_fixtures_that_share_a_topology_both_create_their_data()
    {
        using var entered = _run.Enter();
        await using var orders = new Orders(_root);
        await using var invoices = new Invoices(_root);
        await using var moreInvoices = new Invoices(_root);

        foreach (ITopologyFixture fixture in new ITopologyFixture[] { orders, invoices, moreInvoices })
        {
            await fixture.StartAsync();
        }

        Assert.Same(orders.Topology, invoices.Topology);
        Assert.Equal(["invoices", "orders"], GetDataFiles(orders.Topology));
    }

    [Fact]
    public async Task A_fresh_topology_after_a_crash_has_the_data_of_all_its_fixtures()
    {
        using var entered = _run.Enter();
        await using var orders = new Orders(_root);
        await using var invoices = new Invoices(_root);
        await ((ITopologyFixture)orders).StartAsync();
        await ((ITopologyFixture)invoices).StartAsync();
        var crashed = orders.Topology;
        await CrashAsync(orders);

        var scope = await _run.BeginAsync(new FakeTest("later"), typeof(object), [invoices], []);

        Assert.NotSame(crashed, orders.Topology);
        Assert.Equal(["invoices", "orders"], GetDataFiles(orders.Topology));
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_fresh_topology_whose_data_could_not_be_created_is_not_reused()
    {
        using var entered = _run.Enter();
        var calls = 0;
        var fixture = new ShellFixture(_root, Sleeper)
        {
            Options = o => o.AfterCrash = CrashBehavior.FreshTopology,
            OnStarted = _ => ++calls == 2 ? throw new InvalidOperationException("no room for data") : Task.CompletedTask,
        };
        await fixture.StartAsync();
        await CrashAsync(fixture);

        var cause = await Assert.ThrowsAsync<InvalidOperationException>(() => _run.BeginAsync(new FakeTest("second"), typeof(object), [fixture], []));
        var scope = await _run.BeginAsync(new FakeTest("third"), typeof(object), [fixture], []);

        Assert.Equal(("no room for data", 3), (cause.Message, calls));
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
    }

    private static InstanceSpec Sleeper => Shell("server", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") };

    private static IEnumerable<string?> GetDataFiles(Topology topology) =>
        Directory.EnumerateFiles(topology["server"].Directories.Data).Select(Path.GetFileName).Order(StringComparer.Ordinal);

    private async Task CrashAsync(TopologyFixture<ShellSpec> fixture)
    {
        var scope = await _run.BeginAsync(new FakeTest("crashes"), typeof(object), [fixture], []);
        await fixture.Topology["server"].SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));
    }

    private abstract class Shop(string root) : TopologyFixture<ShellSpec>
    {
        protected override ShellSpec Configure(ShellSpec spec) => spec with { Instances = [Sleeper] };

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(o => o.RootDirectory = root)
            .Configure<TestOptions>(o => (o.Sharing, o.AfterCrash) = (TopologySharing.EqualSpecs, CrashBehavior.FreshTopology));

        /// <summary>Fails when the file exists, as creating an existing database does.</summary>
        protected void Create(string data) => File.Open(Path.Combine(Topology["server"].Directories.Data, data), FileMode.CreateNew).Dispose();
    }

    private sealed class Orders(string root) : Shop(root)
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            Create("orders");
            return Task.CompletedTask;
        }
    }

    private sealed class Invoices(string root) : Shop(root)
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            Create("invoices");
            return Task.CompletedTask;
        }
    }
}
