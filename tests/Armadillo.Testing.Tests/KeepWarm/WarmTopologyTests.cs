using System.Runtime.Versioning;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Standby;
using Armadillo.Testing.Tests.Isolation;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Standby;

[SupportedOSPlatform("linux")]
[Slow]
public sealed class WarmTopologyTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-standby-").FullName;

    private IEnumerable<WarmEntry> Entries => WarmEntry.List().Where(entry => entry.Directory.StartsWith(_root, StringComparison.Ordinal));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var entry in Entries.ToList())
        {
            entry.End();
            await WaitUntilEndedAsync(entry);
        }

        Assert.Empty(Directory.EnumerateDirectories(_root));
        Directory.Delete(_root);
    }

    [Fact]
    public async Task The_next_run_gets_fresh_servers_that_are_already_running()
    {
        var first = await RunAsync("echo up; exec sleep 1000");
        var waiting = Assert.Single(Entries);
        Assert.True(ProcStat.IsRunning(waiting.Servers[0].Process.Pid, waiting.Servers[0].Process.StartTicks));

        var second = await RunAsync("echo up; exec sleep 1000");
        var third = await RunAsync("echo up; exec sleep 1000");

        Assert.False(first.WasRunning);
        Assert.True(second.WasRunning);
        Assert.True(third.WasRunning);
        Assert.Equal(waiting.Servers[0].Process.Pid, second.Pid);
        Assert.Equal(3, new[] { first.Pid, second.Pid, third.Pid }.Distinct().Count());
        Assert.Single(Entries);
    }

    [Fact]
    public async Task Two_runs_at_the_same_time_never_share_servers()
    {
        await RunAsync("echo up; exec sleep 1000");

        var runs = await Task.WhenAll(RunAsync("echo up; exec sleep 1000"), RunAsync("echo up; exec sleep 1000"));

        Assert.Single(runs, run => run.WasRunning);
        Assert.NotEqual(runs[0].Pid, runs[1].Pid);
    }

    [Fact]
    public async Task A_changed_spec_never_meets_old_servers()
    {
        await RunAsync("echo up; exec sleep 1000");
        var old = Assert.Single(Entries);

        var next = await RunAsync("echo up; exec sleep 2000");

        Assert.False(next.WasRunning);
        await WaitUntilEndedAsync(old);
    }

    [Fact]
    public async Task Servers_that_nobody_wants_end_after_their_time_with_their_files()
    {
        // The entry is read while it cannot end. The second run then leaves the same servers with a short time.
        await RunAsync("echo up; exec sleep 1000", TimeSpan.FromHours(1));
        var entry = Assert.Single(Entries);

        Assert.True((await RunAsync("echo up; exec sleep 1000", TimeSpan.FromMilliseconds(300))).WasRunning);

        await WaitUntilEndedAsync(entry).WaitAsync(TimeSpan.FromMinutes(2));
    }

    [Fact]
    public async Task Servers_of_which_one_has_crashed_are_replaced()
    {
        await RunAsync("echo up; exec sleep 1000");
        var old = Assert.Single(Entries);
        Posix.Kill(old.Servers[0].Process.Pid, 9);

        var next = await RunAsync("echo up; exec sleep 1000");

        Assert.False(next.WasRunning);
        await WaitUntilEndedAsync(old);
    }

    [Fact]
    public async Task The_time_of_a_line_is_unknown_when_it_was_written_before_the_reuse()
    {
        var server = Shell("server", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") };
        await RunAsync(TimeSpan.FromMinutes(5), server);
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(_root, server)
        {
            Options = options => (options.KeepWarm, options.IsCi) = (TimeSpan.FromMinutes(5), false),
        };
        await fixture.StartAsync();

        var instance = fixture.Topology["server"];
        await instance.RestartAsync();
        var isRead = Condition.When("both lines are read", (_, _) => ValueTask.FromResult((instance.Log.Tail(2).Count == 2, "fewer")));
        await fixture.Topology.WaitAsync(isRead, TimeSpan.FromMinutes(1));

        var lines = BundleSnapshot.Take(fixture.Topology, fixture.Topology.Parts.Secrets, test: null, failure: null, []).Lines;
        Assert.Equal([("up", true), ("up", false)], lines.Select(line => (line.Text, line.IsTimeUnknown)));
    }

    [Fact]
    public async Task A_program_that_has_done_its_work_does_it_once()
    {
        var file = Path.Combine(_root, "runs.txt");

        // A file that the script names would count as a part of the spec.
        var path = Path.Combine(_root, "runs");
        InstanceSpec[] instances =
        [
            Shell("migration", $"path={path}; echo run >> $path.txt") with { RunsToCompletion = true },
            Shell("server", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$"), DependsOn =
                [Dependency.OnInstance("migration")] },
        ];

        await RunAsync(TimeSpan.FromMinutes(5), instances);
        Assert.Equal(2, (await File.ReadAllLinesAsync(file)).Length);
        Assert.True((await RunAsync(TimeSpan.FromMinutes(5), instances)).WasRunning);

        // Only the servers for the next run are new.
        Assert.Equal(3, (await File.ReadAllLinesAsync(file)).Length);
        File.Delete(file);
    }

    private Task<(int Pid, bool WasRunning)> RunAsync(string script, TimeSpan? keepWarm = null) =>
        RunAsync(keepWarm ?? TimeSpan.FromMinutes(5), Shell("server", script) with { Readiness = Condition.LogLine("^up$") });

    private async Task<(int Pid, bool WasRunning)> RunAsync(TimeSpan keepWarm, params InstanceSpec[] instances)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(_root, instances)
        {
            Options = options => (options.KeepWarm, options.IsCi) = (keepWarm, false),
        };
        await fixture.StartAsync();
        var scope = await run.BeginAsync(new FakeTest("uses the server"), typeof(object), [fixture], []);
        var result = (fixture.Topology["server"].ProcessId!.Value, fixture.Topology.Plan.IsContinued);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        return result;
    }

    private static async Task WaitUntilEndedAsync(WarmEntry entry)
    {
        await entry.WaitUntilEndedAsync();
        Assert.DoesNotContain(entry.Servers, server => ProcStat.IsRunning(server.Process.Pid, server.Process.StartTicks));
        Assert.False(Directory.Exists(entry.Directory));
        Assert.DoesNotContain(WarmEntry.List(), other => other.Directory == entry.Directory);
    }
}
