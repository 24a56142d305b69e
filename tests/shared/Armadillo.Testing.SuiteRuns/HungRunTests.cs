namespace Armadillo.Testing.SuiteRuns;

/// <summary>
/// Lets the test platform end a test of a scenario project that hangs, and checks that nothing remains. The default run has one class for
/// each process that can run the tests: the test host of VSTest, a child of that host, and a test program.
/// </summary>
/// <param name="project">Name of the scenario project.</param>
/// <param name="platform">What runs the tests. Default: <c>dotnet test</c>.</param>
public abstract class HungRunTests(string project, TestPlatform? platform = null)
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(3);
    private readonly TestPlatform _platform = platform ?? TestPlatform.VSTest;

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
