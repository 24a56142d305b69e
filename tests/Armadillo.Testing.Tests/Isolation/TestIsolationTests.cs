using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Misbehaver;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

public sealed partial class TestIsolationTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-order-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_fixture_that_nobody_disposes_leaves_no_directory()
    {
        string directory;
        await using (var run = new AssemblyRun(static _ => { }))
        {
            using var entered = run.Enter();
            directory = (await StartAsync(Sleeper("only"))).Topology.Workspace.Directory;
            Assert.True(Directory.Exists(directory));
        }

        Assert.False(Directory.Exists(directory));
    }

    [Fact]
    public async Task Only_one_test_at_a_time_uses_a_topology()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("only"));
        var first = await BeginAsync("first", fixture);

        var second = BeginAsync("second", fixture);
        Assert.Equal("first", fixture.Topology.Events.CurrentTest);
        Assert.False(second.IsCompleted);
        Assert.Empty(await first.EndAsync(TestOutcome.Passed, null));

        Assert.Empty(await (await second).EndAsync(TestOutcome.Passed, null));
        Assert.Equal(
            ["test begins: first", "test passed: first", "test begins: second", "test passed: second"],
            fixture.Topology.Events.Events.Select(e => e.Describe()).Where(d => d.StartsWith("test ", StringComparison.Ordinal)));
        await fixture.StopAsync();
    }

    [Fact]
    [Slow]
    public async Task Tests_that_use_two_topologies_in_opposite_order_do_not_deadlock()
    {
        using var entered = _run.Enter();
        var (one, other) = (await StartAsync(Sleeper("one")), await StartAsync(Sleeper("other")));

        await Task.WhenAll(Enumerable.Range(0, 20).Select(async number =>
        {
            var scope = number % 2 == 0 ? await BeginAsync($"{number}", one, other) : await BeginAsync($"{number}", other, one);
            await Task.Yield();
            Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        })).WaitAsync(TimeSpan.FromMinutes(2));

        await one.StopAsync();
        await other.StopAsync();
    }

    [Fact]
    [Slow]
    public async Task Cleanup_heals_link_faults_of_the_test_but_not_those_of_the_fixture()
    {
        using var entered = _run.Enter();
        var fixture = new ShellFixture(_root, Sleeper("one"), Sleeper("other")) { AllowLinkFaults = true };
        await fixture.StartAsync();
        var (one, other) = (fixture.Topology["one"], fixture.Topology["other"]);
        var standing = await fixture.Topology.Faults.DelayAsync(one, other, TimeSpan.FromMilliseconds(5));
        var test = new FakeTest("cuts");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        var faults = (IFaults)scope.Resolve(typeof(IFaults));

        var cut = await faults.PartitionAsync([one], [other]);
        await faults.KillAsync(other);
        Assert.Empty(await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("of the body")));

        Assert.True(cut.IsHealed);
        Assert.Equal([standing], fixture.Topology.Faults.Active);
        Assert.Contains("cleaned up after the test: partition of one from other, healed, other started", test.Output, StringComparison.Ordinal);
        Assert.Contains("not running when the test failed: other (killed by the test)", test.Output, StringComparison.Ordinal);
        var events = fixture.Topology.Events.Events.ToList();
        Assert.Equal("cuts", Assert.Single(events, e => e is LinkHealed).Test);
        Assert.True(events.FindIndex(e => e is LinkHealed) < events.FindLastIndex(e => e is InstanceLaunched));
        await fixture.StopAsync();
    }

    [Fact]
    public async Task Cleanup_resumes_suspended_instances_and_starts_stopped_ones()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("asleep"), Sleeper("dead"), Sleeper("stopped"));
        var test = new FakeTest("disturbs");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        var faults = (IFaults)scope.Resolve(typeof(IFaults));

        await faults.SuspendAsync(fixture.Topology["asleep"]);
        await faults.KillAsync(fixture.Topology["dead"]);
        await fixture.Topology["stopped"].StopAsync();
        Assert.Equal(["suspension of asleep", "kill of dead"], faults.Active.Select(f => f.ToString()));
        var problems = await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("of the body"));

        Assert.Empty(problems);
        Assert.Empty(faults.Active);
        Assert.All(fixture.Topology.Instances, i => Assert.Equal(InstanceState.Running, i.State));
        Assert.Contains("asleep resumed, ", test.Output, StringComparison.Ordinal);
        Assert.Contains("dead started", test.Output, StringComparison.Ordinal);
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_failed_cleanup_fails_the_test_and_with_FailFast_makes_the_topology_unusable()
    {
        using var entered = _run.Enter();
        var marker = Path.Combine(_root, "started");
        var once = Shell("once", $"[ -e {marker} ] && exit 3; touch {marker}; echo up; exec sleep 1000");
        var fixture = await StartAsync(o => o.AfterCrash = CrashBehavior.FailFast, once with { Readiness = Condition.LogLine("^up$") });
        var scope = await BeginAsync("kills", fixture);
        await fixture.Topology["once"].KillAsync();

        var problem = Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));
        var later = await Assert.ThrowsAsync<TopologyUnusableException>(() => BeginAsync("later", fixture));

        Assert.Contains("exit code 3", problem.Message, StringComparison.Ordinal);
        Assert.Contains("during kills: once", later.Message, StringComparison.Ordinal);
        Assert.Contains("ARMADILLO_TESTS__AFTER_CRASH=FreshTopology", later.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', later.Message);
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_crash_is_reported_only_once_and_its_report_is_attached_to_the_test()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("victim"));
        var test = new FakeTest("crashes");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        await fixture.Topology["victim"].SignalAsync(ProcessSignal.Kill);
        var seen = await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        Assert.Empty(await scope.EndAsync(TestOutcome.Failed, new AggregateException(seen)));

        Assert.Equal("crashes", seen.Report.Test);
        Assert.StartsWith("victim-crash-report.txt: victim (pid ", test.Attachments[0], StringComparison.Ordinal);
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_crash_is_reported_even_when_the_disk_is_full()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("victim"));
        var test = new FakeTest("crashes");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        var victim = fixture.Topology["victim"];
        File.CreateSymbolicLink(Path.Combine(victim.Directories.Root, "crash-report-1.txt"), "/dev/full");
        await victim.SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        var problem = Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.IsType<InstanceCrashedException>(problem);
        Assert.Contains("No space left on device", test.Output, StringComparison.Ordinal);
        Assert.Contains("start it again: ", test.Output, StringComparison.Ordinal);
        await fixture.StopAsync();
    }

    [Fact]
    public async Task Each_test_fails_with_the_cause_when_a_fresh_topology_cannot_start()
    {
        using var entered = _run.Enter();
        var marker = Path.Combine(_root, "started");
        var fixture = await StartAsync(o => o.AfterCrash = CrashBehavior.FreshTopology, Shell("once", $"[ -e {marker} ] && exit 3; touch {marker}; echo up; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("^up$"),
        });
        var scope = await BeginAsync("crashes", fixture);
        await fixture.Topology["once"].SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));

        foreach (var later in new[] { "second", "third" })
        {
            var cause = await Assert.ThrowsAsync<TopologyStartException>(() => BeginAsync(later, fixture));
            Assert.Contains("exit code 3", cause.Message, StringComparison.Ordinal);
        }

        await fixture.StopAsync();
    }

    [Fact]
    public async Task Equal_specs_share_a_topology_until_it_crashes()
    {
        using var entered = _run.Enter();
        void Share(TestOptions options) => options.Sharing = TopologySharing.EqualSpecs;
        var one = await StartAsync(Share, Sleeper("shared"));
        var same = await StartAsync(Share, Sleeper("shared"));
        var different = await StartAsync(Share, Sleeper("different"));
        Assert.Same(one.Topology, same.Topology);
        Assert.NotSame(one.Topology, different.Topology);

        var scope = await BeginAsync("loses", one);
        await one.Topology["shared"].SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => one.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));
        var fresh = await StartAsync(Share, Sleeper("shared"));

        var running = fresh.Topology;
        Assert.NotSame(one.Topology, running);
        await one.StopAsync();
        await same.StopAsync();
        await fresh.StopAsync();
        await different.StopAsync();
        Assert.Equal(TopologyState.Running, running.State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failure_that_explains_itself_comes_with_few_log_lines(bool isExplained)
    {
        using var entered = _run.Enter();
        const string Script = "trap 'seq -f \"line %g of many\" 200; echo done' USR1; echo up; while :; do sleep 0.02; done";
        var fixture = await StartAsync(Shell("talker", Script) with { Readiness = Condition.LogLine("^up$") });
        var test = new FakeTest("sweeps");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        await fixture.Topology["talker"].SignalAsync(ProcessSignal.Parse("SIGUSR1"));
        await fixture.Topology.WaitAsync(Condition.LogLine("^done$"), fixture.Topology["talker"], TimeSpan.FromMinutes(1));

        await scope.EndAsync(TestOutcome.Failed, new ExplainedFailure(isExplained));

        Assert.Contains("| line 200 of many", test.Output, StringComparison.Ordinal);
        Assert.Equal(!isExplained, test.Output.Contains("| line 100 of many", StringComparison.Ordinal));
        await fixture.StopAsync();
    }

    [Fact]
    public async Task The_log_slice_of_a_test_is_truncated_but_keeps_important_lines()
    {
        using var entered = _run.Enter();
        const string Script = "trap 'echo FATAL at the begin; i=0; while [ $i -lt 400 ]; do echo line $i of many; i=$((i+1)); done; echo done' USR1; echo up; while :; do sleep 0.02; done";
        var fixture = await StartAsync(o => o.MaxLogCharacters = 1000, Shell("talker", Script) with
        {
            Readiness = Condition.LogLine("^up$"),
            IsImportantLogLine = static line => line.StartsWith("FATAL", StringComparison.Ordinal),
        });
        var test = new FakeTest("listens");
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        await fixture.Topology["talker"].SignalAsync(ProcessSignal.Parse("SIGUSR1"));
        await fixture.Topology.WaitAsync(Condition.LogLine("^done$"), fixture.Topology["talker"], TimeSpan.FromMinutes(1));

        await scope.EndAsync(TestOutcome.Failed, null);

        Assert.Contains("logged 402 lines", test.Output, StringComparison.Ordinal);
        Assert.Contains("| FATAL at the begin", test.Output, StringComparison.Ordinal);
        Assert.Contains("| line 399 of many", test.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("| line 100 of many", test.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("| up", test.Output, StringComparison.Ordinal);
        Assert.InRange(test.Output.Length, 100, 2000);
        await fixture.StopAsync();
    }

    [Fact]
    [Slow]
    public async Task An_added_server_is_judged_by_its_own_log_lines()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("first"));
        foreach (var (word, problemCount) in new[] { ("broken", 1), ("fine", 0) })
        {
            var scope = await BeginAsync(word, fixture);
            await fixture.Topology.AddInstanceAsync(Shell("added", $"echo {word}; exec sleep 1000") with { ForbiddenLogTexts = ["broken"], Readiness = Condition.LogLine($"^{word}$") });

            Assert.Equal(problemCount, (await scope.EndAsync(TestOutcome.Passed, null)).Count);
        }

        await fixture.StopAsync();
    }

    [Fact]
    [Slow]
    public async Task Ambiguous_and_unknown_services_are_rejected_with_an_explanation()
    {
        using var entered = _run.Enter();
        var (one, other) = (await StartAsync(Sleeper("one")), await StartAsync(Sleeper("other")));
        var scope = await BeginAsync("asks", one, other);

        var ambiguous = Assert.Throws<TestServiceException>(() => scope.Resolve(typeof(IFaults)));
        var unknown = Assert.Throws<TestServiceException>(() => scope.Resolve(typeof(IComparer<string>)));

        Assert.Equal("Object asks for IFaults in its constructor, but more than one fixture has it: ShellFixture, ShellFixture. Ask for the fixture and take it from there.", ambiguous.Message);
        Assert.StartsWith("Object asks for IComparer<String> in its constructor, which ", unknown.Message, StringComparison.Ordinal);
        await scope.EndAsync(TestOutcome.Passed, null);
        await one.StopAsync();
        await other.StopAsync();
    }

    private static InstanceSpec Sleeper(string name) => Shell(name, "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") };

    private Task<ShellFixture> StartAsync(params InstanceSpec[] instances) => StartAsync(static _ => { }, instances);

    private async Task<ShellFixture> StartAsync(Action<TestOptions> configure, params InstanceSpec[] instances)
    {
        var fixture = new ShellFixture(_root, instances) { Options = configure };
        await fixture.StartAsync();
        return fixture;
    }

    private Task<TestScope> BeginAsync(string name, params object[] fixtures) => _run.BeginAsync(new FakeTest(name), typeof(object), fixtures, []);

    private sealed class ExplainedFailure(bool isExplained) : Exception, Testing.Callbacks.IExplainedFailure
    {
        public bool IsExplained => isExplained;
    }
}
