using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>What the core does with the baseline of any kit.</summary>
public sealed class ResetContractTests : IAsyncLifetime
{
    private TestSeries<FileSystem> _tests = new(() => new FileSystem());

    private FileSystem System => _tests.Fixture;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _tests.DisposeAsync();

    [Fact]
    public async Task The_fast_path_restarts_nothing_and_says_nothing()
    {
        await System.StartAsync();
        var (names, processes) = (System.Files.Names, GetProcesses());

        Assert.Equal("", await _tests.RunAsync(() => System.Files.Write("row-1")));

        Assert.Contains("seed", names);
        Assert.Equal(names, System.Files.Names);
        Assert.Equal(processes, GetProcesses());
    }

    [Theory]
    [InlineData("schema", "slow reset of files: schema is new")]
    [InlineData("failing", "slow reset of files: the fast reset failed: the disk is gone")]
    public async Task The_slow_path_says_why_and_restarts_only_the_dependents(string name, string expected)
    {
        await System.StartAsync();
        var (names, topology) = (System.Files.Names, System.Topology);
        var (application, other) = (System["app"].ProcessId, System["other"].ProcessId);

        var output = await _tests.RunAsync(() => System.Files.Write(name));

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Contains("app restarted after the slow reset", output, StringComparison.Ordinal);
        await _tests.RunAsync(() => Assert.Equal(names, System.Files.Names));
        Assert.Same(topology, System.Topology);
        Assert.NotEqual(application, System["app"].ProcessId);
        Assert.Equal(other, System["other"].ProcessId);
    }

    [Fact]
    public Task When_the_slow_path_fails_the_next_test_gets_a_fresh_topology() => ExpectFreshTopologyAsync("fatal", "the snapshot is gone");

    [Theory]
    [InlineData("touch schema-$$", "files differs from its baseline after the restart: schema-")]
    [InlineData("test ! -e once && touch once", "app .* crashed: exit code 1")]
    public async Task So_it_does_when_the_application_cannot_start_twice_with_the_same_result(string startScript, string reason)
    {
        await ReplaceFixtureAsync(() => new FileSystem(startScript));

        await ExpectFreshTopologyAsync("schema", reason);
    }

    [Fact]
    public async Task Applications_are_restarted_after_their_server_was()
    {
        await System.StartAsync();
        var (names, application) = (System.Files.Names, System["app"].ProcessId);

        var output = await _tests.RunAsync(async () =>
        {
            System.Files.Write("row-1");
            await System["files"].KillAsync();
        });

        Assert.Contains("app restarted, because the test restarted files", output, StringComparison.Ordinal);
        Assert.NotEqual(application, System["app"].ProcessId);
        Assert.Equal(names, System.Files.Names);
    }

    [Fact]
    public async Task An_application_that_a_test_has_stopped_starts_only_when_its_data_is_back()
    {
        await ReplaceFixtureAsync(() => new FileSystem("test ! -e row-poison"));

        var output = await _tests.RunAsync(async () =>
        {
            await System["app"].KillAsync();
            System.Files.Write("row-poison");
        });

        Assert.Equal("[system] cleaned up after the test: app started", output);
        Assert.Equal(InstanceState.Running, System["app"].State);
    }

    [Fact]
    [Needs("python3")]
    public async Task The_baseline_has_what_a_worker_without_a_readiness_condition_creates_while_it_starts()
    {
        const string Start = "import sys, time\nwhile time.process_time() < 0.5: pass\nopen(sys.argv[1] + '/row-0', 'w')\ntime.sleep(1000)";
        await using var tests = new TestSeries<Worker>(() => new Worker(new ServerSpec("python3", "-c", Start, "{files:directory}")));

        await tests.RunAsync(() => Assert.Equal(["row-0"], tests.Fixture.GetServer<FileServer>().Names));

        Assert.Equal(["row-0"], tests.Fixture.GetServer<FileServer>().Names);
    }

    [Fact]
    [Needs("python3")]
    public async Task The_baseline_has_what_a_child_process_of_such_a_worker_creates()
    {
        const string Child = "import sys, time\nwhile time.process_time() < 1: pass\nopen(sys.argv[1] + '/row-0', 'w')";
        var worker = new ServerSpec("sh", "-c", "python3 -c \"$0\" \"$1\"; exec sleep 1000", Child, "{files:directory}");
        await using var tests = new TestSeries<Worker>(() => new Worker(worker));

        await tests.RunAsync(() => Assert.Equal(["row-0"], tests.Fixture.GetServer<FileServer>().Names));

        Assert.Equal(["row-0"], tests.Fixture.GetServer<FileServer>().Names);
    }

    [Fact]
    public async Task What_the_reset_of_one_server_waits_for_is_undone_on_the_others()
    {
        await using var tests = new TestSeries<Pipeline>(() => new Pipeline());
        await tests.Fixture.StartAsync();
        var files = tests.Fixture.GetServer<FileServer>();

        await tests.RunAsync(() => tests.Fixture.WhileResetting = () => files.Write("row-result"));

        Assert.Null(tests.Fixture.WhileResetting);
        Assert.Empty(files.Names);
    }

    [Fact]
    public async Task Verification_fails_the_test_whose_change_the_kit_has_missed_and_no_other()
    {
        await ReplaceFixtureAsync(() => new FileSystem { VerifyReset = true });

        var (_, problems) = await _tests.TryRunAsync(
            () =>
            {
                System.Files.Write("missed");
                File.Delete(System.Files.GetPath("seed"));
                return Task.CompletedTask;
            },
            [System]);

        Assert.Equal(["files: - seed", "files: + missed"], Assert.IsType<ResetVerificationException>(Assert.Single(problems)).Differences);
        await _tests.RunAsync(() => Assert.DoesNotContain("missed", System.Files.Names));
    }

    [Fact]
    public async Task The_files_of_the_baseline_are_outside_of_the_directories_of_the_server()
    {
        await _tests.RunAsync(() => { });

        var copies = Directory.GetFiles(System.Topology.Workspace.Directory, "seed", SearchOption.AllDirectories);

        Assert.Single(copies, path => !path.StartsWith(System["files"].Directories.Root, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_second_capture_that_fails_is_repeated_before_the_next_test()
    {
        await _tests.RunAsync(() => { });
        System.Files.Write("uncapturable");
        await Assert.ThrowsAsync<IOException>(() => _tests.RunAsync(() => { }));
        File.Move(System.Files.GetPath("uncapturable"), System.Files.GetPath("added"));

        await _tests.RunAsync(() => System.Files.Write("schema-1"));

        Assert.Contains("added", System.Files.Names);
    }

    private List<int?> GetProcesses() => [.. System.Topology.Instances.Select(instance => instance.ProcessId)];

    private async Task ReplaceFixtureAsync(Func<FileSystem> create)
    {
        await _tests.DisposeAsync();
        _tests = new TestSeries<FileSystem>(create);
        await System.StartAsync();
    }

    private async Task ExpectFreshTopologyAsync(string name, string reason)
    {
        await System.StartAsync();
        var topology = System.Topology;

        var output = await _tests.RunAsync(() => System.Files.Write(name));

        Assert.Matches($"the next test gets a fresh topology: .*{reason}", output);
        await _tests.RunAsync(() =>
        {
            Assert.NotSame(topology, System.Topology);
            Assert.Contains("seed", System.Files.Names);
            Assert.DoesNotContain(name, System.Files.Names);
        });
    }

    private sealed class Worker(ServerSpec worker) : SystemFixture(new FileSpec(), worker)
    {
        /// <summary>The wait for the worker ends after seconds, which its start may need on a busy machine.</summary>
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<ArmadilloOptions>(options => options.TimeoutMultiplier = 20);
    }

    /// <summary>Stands for a worker that takes a message during the reset of one server, and writes its result to the other one.</summary>
    private sealed class Pipeline() : SystemFixture(new FileSpec(), new ServerSpec("sleep", "1000") { Name = "queue" })
    {
        public Action? WhileResetting { get; set; }

        protected override void ConfigureServices(IServiceCollection services) => services
            .AddKit<ServerSpec, Topology>(static (topology, _) => topology, static _ => ValueTask.CompletedTask)
            .WithBaseline(topology => new QueueBaseline(topology, this));

        private sealed class QueueBaseline(Topology topology, Pipeline pipeline) : ServerBaseline(topology, topology["queue"])
        {
            public override Task CaptureAsync(CancellationToken cancellationToken) => Task.CompletedTask;

            public override Task<string?> TryResetAsync(CancellationToken cancellationToken)
            {
                pipeline.WhileResetting?.Invoke();
                pipeline.WhileResetting = null;
                return Task.FromResult<string?>(null);
            }

            public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
                Task.FromResult<IReadOnlyList<string>>([]);
        }
    }
}
