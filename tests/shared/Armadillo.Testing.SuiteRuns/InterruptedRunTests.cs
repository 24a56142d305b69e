namespace Armadillo.Testing.SuiteRuns;

/// <summary>
/// Ends runs of a scenario project while a test hangs, and checks that nothing remains. Each adapter's suite derives from it. Most of its time is a
/// wait, so it is a class of its own, which runs beside others.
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

    [Fact]
    public async Task A_hang_that_the_test_platform_ends_leaves_no_process()
    {
        // The timeout includes the start of the server, so a busy machine needs a longer one.
        foreach (var timeout in new[] { "10s", "30s", "90s" })
        {
            using var hanging = await HangingRun.StartAsync(_platform, project, [.. _platform.EndHangs, timeout]);
            var hasHungWithServer = hanging.HasHung && hanging.HasServer;

            var (exitCode, _) = await hanging.Command.WaitAsync(RunTimeout);

            await hanging.WaitUntilGoneAsync(RunTimeout);
            if (hasHungWithServer)
            {
                Assert.NotEqual(0, exitCode);
                return;
            }
        }

        Assert.Fail("Each run ended before its test could hang.");
    }
}
