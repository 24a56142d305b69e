using Armadillo.Testing.Kits;
using Armadillo.Testing.Misbehaver;

namespace Armadillo.Testing.Tests.Isolation;

public sealed partial class TestIsolationTests
{
    [Fact]
    public async Task An_expected_exit_is_not_a_crash_but_a_later_one_is()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("subject"));
        var scope = await BeginAsync("expects", fixture);
        var crashes = (ICrashReports)scope.Resolve(typeof(ICrashReports));
        var subject = fixture.Topology["subject"];

        using (var expected = crashes.Expect(subject))
        {
            await subject.SignalAsync(ProcessSignal.Abort);
            Assert.Equal(ProcessSignal.Abort, (await expected.WaitAsync()).Exit.Signal);
            Assert.Equal("sent at the request of the test", expected.Report!.Meaning);
        }

        Assert.Equal(InstanceState.Stopped, subject.State);
        await subject.StartAsync();
        crashes.Expect(subject).Dispose();
        await subject.SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));
        Assert.IsType<InstanceCrashedException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));
        Assert.Equal(2, crashes.All.Count);
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_start_that_must_fail_and_an_end_without_an_error_can_be_expected()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Shells.Shell("subject", "[ ! -e ../subject/exit ] || exit $(cat ../subject/exit); exec sleep 1000") with { Readiness = Condition.Launched });
        var scope = await BeginAsync("expects", fixture);
        var crashes = (ICrashReports)scope.Resolve(typeof(ICrashReports));
        var subject = fixture.Topology["subject"];
        await subject.StopAsync();

        await File.WriteAllTextAsync(Path.Combine(subject.Directories.Root, "exit"), "3");
        using (var expected = crashes.Expect(subject))
        {
            // Without a readiness condition the start may be over before the program ends.
            await Record.ExceptionAsync(() => subject.StartAsync());
            Assert.Equal(3, (await expected.WaitAsync()).Exit.ExitCode);
        }

        File.Delete(Path.Combine(subject.Directories.Root, "exit"));
        await subject.StartAsync();
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_expected_crash_that_never_comes_fails_its_test_only(bool isDisposed)
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("subject"));
        var scope = await BeginAsync("expects", fixture);

        var expected = fixture.Topology.CrashReports.Expect(fixture.Topology["subject"]);
        if (isDisposed)
        {
            expected.Dispose();
        }

        var problem = Assert.Single(await scope.EndAsync(TestOutcome.Passed, null));
        Assert.Matches(@"^subject was expected to crash, but has not\..*AllowNoEffect", problem.Message);
        Assert.Empty(await (await BeginAsync("next", fixture)).EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
    }

    [Fact]
    public async Task A_crash_that_the_previous_test_expected_in_vain_is_a_crash_of_the_next_one()
    {
        using var entered = _run.Enter();
        var fixture = await StartAsync(Sleeper("subject"));
        var previous = await BeginAsync("expects", fixture);
        ((ICrashReports)previous.Resolve(typeof(ICrashReports))).Expect(fixture.Topology["subject"]).AllowNoEffect();
        Assert.Empty(await previous.EndAsync(TestOutcome.Passed, null));

        var next = await BeginAsync("crashes", fixture);
        await fixture.Topology["subject"].SignalAsync(ProcessSignal.Kill);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => fixture.Topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromMinutes(1), token)));

        Assert.IsType<InstanceCrashedException>(Assert.Single(await next.EndAsync(TestOutcome.Passed, null)));
        await fixture.StopAsync();
    }
}
