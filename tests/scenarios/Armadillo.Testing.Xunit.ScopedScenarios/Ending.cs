using Armadillo.Testing.Scenarios;
using Xunit;

namespace Armadillo.Testing.Xunit.ScopedScenarios;

public sealed class EndingServer : ScenarioServer
{
    protected override void Configure(TestOptions options) => options.AfterCrash = CrashBehavior.FreshTopology;
}

/// <summary>Tests that wait for something else when their server crashes or their timeout expires.</summary>
public sealed class Ending(EndingServer fixture)
{
    private static Task _lateBody = Task.CompletedTask;

    [Fact]
    public async Task A_crash_ends_a_test_whose_body_never_ends()
    {
        Outside.Kill(fixture.Server.Instance);
        await new TaskCompletionSource().Task;
    }

    [Fact(Timeout = 1000)]
    public Task B_goes_on_after_its_timeout() => _lateBody = KillAfterTimeoutAsync();

    [Fact]
    public async Task C_finds_the_server_running()
    {
        await fixture.Server.GetAsync("/_api/version");
        await _lateBody.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await fixture.Server.GetAsync("/_api/version");
    }

    private async Task KillAfterTimeoutAsync()
    {
        await fixture.Server.SuspendAsync();

        // xUnit v2 does not tell a test that its timeout has expired.
        await Task.Delay(2500);
        await fixture.Server.KillAsync();
    }
}
