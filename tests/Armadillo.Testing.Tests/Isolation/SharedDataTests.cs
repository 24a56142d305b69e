using System.Diagnostics;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>Fixtures whose tests share their data.</summary>
public sealed class SharedDataTests : IAsyncLifetime
{
    /// <summary>Ends a test that would otherwise wait forever for servers that another one has.</summary>
    private static readonly TimeSpan _hangTimeout = TimeSpan.FromMinutes(2);

    private readonly TestSeries<FileSystem> _tests = new(() => new FileSystem("true") { TestsShareData = true, VerifyReset = true });

    private FileSystem System => _tests.Fixture;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _tests.DisposeAsync();

    [Fact]
    public async Task Tests_run_in_parallel_and_their_data_stays()
    {
        var first = await BeginAsync<AsksForFixture>();
        var second = await BeginAsync<AsksForFixture>();
        System.Files.Write("row-1");
        System.Files.Write("schema");

        await EndAsync(first);
        await EndAsync(second);

        Assert.Equal("", await _tests.RunAsync(() => Assert.Equal(["row-1", "schema", "seed"], System.Files.Names)));
    }

    [Fact]
    public async Task Tests_that_find_the_fixture_by_using_it_run_in_parallel()
    {
        await System.StartAsync();
        var scopes = new List<TestScope>();

        // The later ones have the fixture from their start, because the first has used it.
        for (var count = 0; count < 3; count++)
        {
            var scope = await _tests.Run.BeginAsync(new FakeTest("test"), typeof(object), [], []).WaitAsync(_hangTimeout);
            scopes.Add(scope);
            await Task.Run(() =>
            {
                scope.Enter();
                System.Files.Write($"row-{scopes.Count}");
            }).WaitAsync(_hangTimeout);
            Assert.True(scope.UsesServers);
        }

        await Task.WhenAll(scopes.Select(EndAsync));
        Assert.Equal(["row-1", "row-2", "row-3", "seed"], System.Files.Names);
    }

    [Theory]
    [InlineData(typeof(AsksForFaults))]
    [InlineData(typeof(AsksForFailurePoints))]
    [InlineData(typeof(AsksForTopology))]
    [InlineData(typeof(AsksForServer))]
    [InlineData(typeof(RequiresExclusiveAccess))]
    public async Task A_test_that_asks_for_faults_is_alone_and_leaves_its_data_but_no_fault(Type testClass)
    {
        var sharing = await BeginAsync<AsksForFixture>();
        var application = System["app"].ProcessId;
        System.Files.Write("row-1");

        var alone = _tests.Run.BeginAsync(new FakeTest("alone"), testClass, [System], []);
        var access = ((ITopologyFixture)System).TestBed!.Access;
        await Processes.Workbench.WaitUntilAsync(() => access.HasWaiters, "the test did not wait for the servers");
        var later = BeginAsync<AsksForFixture>();
        await EndAsync(sharing);
        var scope = await alone;
        System.Files.Write("row-2");
        await System["other"].SuspendAsync();
        await System["files"].KillAsync();
        Assert.False(later.IsCompleted);
        await EndAsync(scope);

        await EndAsync(await later);
        Assert.All(System.Topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));
        Assert.NotEqual(application, System["app"].ProcessId);
        Assert.Equal(["row-1", "row-2", "seed"], System.Files.Names);
    }

    [Fact]
    public Task A_test_that_runs_in_parallel_can_neither_disturb_nor_reset_the_servers() => _tests.RunAsync(async () =>
    {
        var kill = await Assert.ThrowsAsync<InvalidOperationException>(() => System["files"].KillAsync());
        var reset = await Assert.ThrowsAsync<InvalidOperationException>(() => System.ResetAsync());

        Assert.Matches(@"^Killing files would disturb other tests.*TestsShareData.*\[ExclusiveAccess\]", kill.Message);
        Assert.Contains("Remove TestsShareData or the call of ResetAsync", reset.Message, StringComparison.Ordinal);
    });

    [Fact]
    public async Task A_class_sets_up_its_data_for_all_and_not_during_a_fault()
    {
        var faulty = await BeginAsync<AsksForFaults>();
        var files = System.Files;
        await files.Instance.KillAsync();
        var orders = new ClassSeries<FileSystem>(_tests, "Orders", method: "SetUp");

        var setUp = Task.Run(() => orders.SetUpAsync(() =>
        {
            Assert.Equal(InstanceState.Running, System.Files.Instance.State);
            files.Write("schema");
            return Task.CompletedTask;
        }));
        var access = ((ITopologyFixture)System).TestBed!.Access;
        await Processes.Workbench.WaitUntilAsync(() => access.HasWaiters, "the set-up did not wait for the servers");
        await EndAsync(faulty);
        await setUp;

        var other = await BeginAsync<AsksForFixture>();
        Assert.Equal("", await orders.RunAsync(() => Task.CompletedTask).WaitAsync(_hangTimeout));
        await EndAsync(other);
        await orders.EndAsync();
        Assert.Equal("", await _tests.RunAsync(() => Assert.Equal(["schema", "seed"], files.Names)));
    }

    [Fact]
    public async Task Only_fixtures_that_agree_about_the_reset_share_their_servers()
    {
        await using var tests = new TestSeries<EqualFiles>(() => new EqualFiles());
        var (sharing, alsoSharing) = (tests.Create(() => new() { TestsShareData = true }), tests.Create(() => new SharingFiles()));
        await using (sharing)
        await using (alsoSharing)
        {
            await Task.WhenAll(new ITopologyFixture[] { tests.Fixture, sharing, alsoSharing }.Select(fixture => fixture.StartAsync()));

            Assert.Same(sharing.Topology, alsoSharing.Topology);
            Assert.NotSame(sharing.Topology, tests.Fixture.Topology);
        }
    }

    [Fact]
    public async Task A_crash_fails_all_running_tests_with_its_report_and_a_bundle()
    {
        var root = Directory.CreateTempSubdirectory("armadillo-shared-data-").FullName;
        await using (var tests = new TestSeries<ShellFixture>(() => new(root, Shells.Shell("server", "exec sleep 1000"))
        {
            TestsShareData = true,
            Options = options => options.BundleDirectory = root,
        }))
        {
            FakeTest[] runs = [new("first"), new("second")];
            var scopes = await Task.WhenAll(runs.Select(run => tests.Run.BeginAsync(run, typeof(object), [tests.Fixture], [])))
                .WaitAsync(_hangTimeout);
            var topology = tests.Fixture.Topology;
            using var process = Process.GetProcessById(topology["server"].ProcessId!.Value);
            process.Kill();
            await Assert.ThrowsAsync<InstanceCrashedException>(
                () => topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

            foreach (var (run, scope) in runs.Zip(scopes))
            {
                Assert.IsType<InstanceCrashedException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));
                Assert.Equal(["server-crash-report.txt", "failure-bundle"], run.Attachments.Select(text => text.Split(':')[0]));
            }
        }

        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task A_test_that_misses_a_table_after_a_crash_is_told_about_that_crash()
    {
        var root = Directory.CreateTempSubdirectory("armadillo-shared-data-").FullName;
        await using (var tests = new TestSeries<ShellFixture>(() => new(root, Shells.Shell("server", "exec sleep 1000"))
        {
            TestsShareData = true,
            Options = options => (options.BundleDirectory, options.AfterCrash) = (root, CrashBehavior.FreshTopology),
        }))
        {
            Assert.DoesNotContain("hint:", await tests.RunFailingAsync(MissTable), StringComparison.Ordinal);
            await tests.TryRunFailingAsync(() =>
            {
                var topology = tests.Fixture.Topology;
                using var process = Process.GetProcessById(topology["server"].ProcessId!.Value);
                process.Kill();
                return topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token));
            });

            Assert.Matches("hint: orders is missing .* replaced: server .* crashed", await tests.RunFailingAsync(MissTable));
            Assert.DoesNotContain("hint:", await tests.RunFailingAsync(() => throw new FormatException()), StringComparison.Ordinal);
        }

        Directory.Delete(root, recursive: true);

        static Task MissTable() => throw new InvalidOperationException("42P01: relation \"orders\" does not exist");
    }

    private static async Task EndAsync(TestScope scope) => Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

    private Task<TestScope> BeginAsync<TClass>() =>
        _tests.Run.BeginAsync(new FakeTest(typeof(TClass).Name), typeof(TClass), [System], []).WaitAsync(_hangTimeout);

    private class EqualFiles() : SystemFixture(new FileSpec())
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.Sharing = TopologySharing.EqualSpecs);
    }

    private sealed class SharingFiles : EqualFiles
    {
        public override bool TestsShareData => true;
    }

    private sealed record AsksForFixture(FileSystem System);

    private sealed record AsksForFaults(FileSystem System, IFaults Faults);

    private sealed record AsksForFailurePoints(FileSystem System, FailurePointSet Points);

    private sealed record AsksForTopology(Topology Topology);

    private sealed record AsksForServer(FileServer Server);

    [ExclusiveAccess]
    private sealed record RequiresExclusiveAccess(FileSystem System);
}
