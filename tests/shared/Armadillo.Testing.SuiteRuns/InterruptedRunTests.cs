namespace Armadillo.Testing.SuiteRuns;

/// <summary>
/// Presses Ctrl-C while a test of a scenario project hangs, and checks that nothing remains. Each adapter's suite derives from it. Most of
/// its time is a wait, so it is a class of its own, which runs beside others.
/// </summary>
/// <param name="project">Name of the scenario project.</param>
/// <param name="platform">What runs the tests. Default: <c>dotnet test</c>.</param>
public abstract class InterruptedRunTests(string project, TestPlatform? platform = null)
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(3);
    private readonly TestPlatform _platform = platform ?? TestPlatform.VSTest;

    [Fact]
    public async Task Ctrl_C_during_a_test_leaves_no_process()
    {
        using var hanging = await HangingRun.StartAsync(_platform, project, []);
        Assert.True(hanging.HasHung && hanging.HasServer);

        await hanging.Command.InterruptAsync();

        await hanging.Command.WaitAsync(RunTimeout);
        await hanging.WaitUntilGoneAsync(RunTimeout);
    }
}
