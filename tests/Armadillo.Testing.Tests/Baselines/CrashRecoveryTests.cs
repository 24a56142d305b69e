namespace Armadillo.Testing.Tests.Baselines;

/// <summary>An unexpected crash fails one test, and the class keeps the data of its set-up.</summary>
public sealed class CrashRecoveryTests
{
    [Theory]
    [InlineData("files", "row-1")]
    [InlineData("files", "schema-1")]
    [InlineData("app", "row-1")]
    public async Task The_next_test_has_running_servers_with_the_data_of_its_class(string victim, string file)
    {
        await using var tests = await Series.StartAsync(() => new FileSystem());
        var (fixture, topology) = (tests.Fixture, tests.Fixture.Topology);
        var series = await SetUpAsync(tests);

        for (var round = 0; round < 2; round++)
        {
            var problem = await series.RunCrashingAsync(async () =>
            {
                fixture.Files.Write(file);
                await topology["other"].SuspendAsync();
                await CrashAsync(topology, victim);
            });

            Assert.Equal(victim, problem.Report.Instance);
            await series.RunAsync(() => ExpectAsync(fixture, topology, "schema-class seed"));
        }

        await tests.RunAsync(() => ExpectAsync(fixture, topology, "seed"));
    }

    [Fact]
    public async Task A_crash_during_the_slow_reset_of_another_server_costs_the_class_no_data()
    {
        // The start of the application keeps the reset from ending before the crash is noticed.
        await using var tests = await Series.StartAsync(() => new FileSystem("touch row-$$ && while [ -e $0.hold ]; do sleep 0.05; done"));
        var (fixture, topology) = (tests.Fixture, tests.Fixture.Topology);
        var series = await SetUpAsync(tests);
        await series.RunAsync(static () => Task.CompletedTask);
        using var other = System.Diagnostics.Process.GetProcessById(topology["other"].ProcessId!.Value);
        using var watcher = new FileSystemWatcher(fixture.Files.Instance.Directories.Data);
        watcher.Deleted += (_, _) => other.Kill();

        var problem = await series.RunCrashingAsync(() =>
        {
            fixture.Files.Write("schema-1");
            watcher.EnableRaisingEvents = true;
            return File.WriteAllTextAsync($"{watcher.Path}.hold", "");
        });
        watcher.EnableRaisingEvents = false;
        File.Delete($"{watcher.Path}.hold");

        Assert.Equal("other", problem.Report.Instance);
        await series.RunAsync(() => ExpectAsync(fixture, topology, "schema-class seed"));
    }

    [Fact]
    public async Task A_crash_between_two_tests_is_reported_at_the_end_and_costs_the_class_no_data()
    {
        var tests = await Series.StartAsync(() => new FileSystem());
        var (fixture, topology) = (tests.Fixture, tests.Fixture.Topology);
        var series = await SetUpAsync(tests);
        await CrashAsync(topology, "files");

        var output = await series.RunAsync(() => ExpectAsync(fixture, topology, "schema-class seed"));

        Assert.Contains("files was restarted after its crash", output, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => tests.DisposeAsync().AsTask());
        await tests.Run.DisposeAsync();
    }

    [Fact]
    public async Task When_the_servers_do_not_recover_the_refusal_names_the_test_and_both_reasons()
    {
        await using var tests = await Series.StartAsync(() => new FileSystem());
        var series = await SetUpAsync(tests);
        await series.RunCrashingAsync(() =>
        {
            tests.Fixture.Files.Write("fatal");
            return CrashAsync(tests.Fixture.Topology, "files");
        });

        Assert.Matches("during test 1: files .* crashed.*did not recover: .*the snapshot is gone", await series.RunRefusedAsync());
        await tests.RunAsync(() => ExpectAsync(tests.Fixture, tests.Fixture.Topology, "seed"));
    }

    [Fact]
    public async Task Servers_that_no_set_up_relies_on_are_replaced()
    {
        await using var tests = await Series.StartAsync(() => new FileSystem());
        var crashed = tests.Fixture.Topology;
        var series = await SetUpAsync(tests);
        await series.RunCrashingAsync(() => CrashAsync(crashed, "files"));
        await series.EndAsync();

        await tests.RunAsync(() => Assert.NotSame(crashed, tests.Fixture.Topology));
    }

    [Fact]
    public async Task A_set_up_that_has_asked_only_for_an_isolated_resource_keeps_its_servers()
    {
        await using var tests = await Series.StartAsync(() => new FileSystem());
        var topology = tests.Fixture.Topology;
        var series = new ClassSeries<FileSystem>(tests, "Class");

        // The kits create such a resource through this property.
        await series.SetUpAsync(() => Task.FromResult(tests.Fixture.Services));
        await series.RunCrashingAsync(() => CrashAsync(topology, "files"));

        await series.RunAsync(() => ExpectAsync(tests.Fixture, topology, "seed"));
    }

    private static async Task<ClassSeries<FileSystem>> SetUpAsync(TestSeries<FileSystem> tests)
    {
        var series = new ClassSeries<FileSystem>(tests, "Class");
        await series.SetUpAsync(() =>
        {
            tests.Fixture.Files.Write("schema-class");
            return Task.CompletedTask;
        });
        return series;
    }

    private static Task<InstanceCrashedException> CrashAsync(Topology topology, string name)
    {
        using var process = System.Diagnostics.Process.GetProcessById(topology[name].ProcessId!.Value);
        process.Kill();
        return Assert.ThrowsAsync<InstanceCrashedException>(
            () => topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
    }

    /// <summary>The application leaves a row of its first start in the baseline.</summary>
    private static Task ExpectAsync(FileSystem fixture, Topology topology, string names)
    {
        Assert.Same(topology, fixture.Topology);
        Assert.All(topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));
        var found = fixture.Files.Names.Where(name => name == "row-1" || !name.StartsWith("row-", StringComparison.Ordinal));
        Assert.Equal(names, string.Join(' ', found));
        return Task.CompletedTask;
    }
}
