using Armadillo.Testing.Scenarios;
using Xunit;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class EndingServer : ScenarioServer
{
    protected override void Configure(TestOptions options) => options.AfterCrash = CrashBehavior.FreshTopology;
}

/// <summary>Tests that wait for something else when their server crashes or their timeout expires.</summary>
public sealed class Ending(EndingServer fixture, ICrashReports crashes, ITestRun run)
{
    [Fact]
    public async Task A_crash_ends_a_body_that_observes_its_token()
    {
        Outside.Kill(fixture.Server.Instance);
        await Task.Delay(Timeout.Infinite, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task B_is_ended_by_a_crash_although_its_body_never_ends()
    {
        Outside.Kill(fixture.Server.Instance);
        await new TaskCompletionSource().Task;
    }

    [Fact]
    public async Task C_accepts_a_crash_and_goes_on()
    {
        Outside.Kill(fixture.Server.Instance);
        while (crashes.All.Count == 0)
        {
            await Task.Yield();
        }

        crashes.Accept();
        await fixture.Server.RestartAsync();
        await fixture.Server.GetAsync("/_api/version");
        Check.True(!run.CancellationToken.IsCancellationRequested);
    }

    [Fact(Timeout = 1000)]
    public async Task D_time_is_up_while_its_server_is_suspended()
    {
        await fixture.Server.SuspendAsync(TestContext.Current.CancellationToken);
        await Task.Delay(Timeout.Infinite, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task E_finds_it_running() => await fixture.Server.GetAsync("/_api/version");

    [Fact]
    public void F_skips_itself_as_xunit_does() => Assert.Skip("xUnit's own way");
}
