namespace Armadillo.Testing.SuiteRuns;

/// <summary>A run whose only test waits forever for a suspended server.</summary>
internal sealed class HangingRun : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private HangingRun(string root, TestCommand command)
    {
        Root = root;
        Command = command;
    }

    public string Root { get; }

    public TestCommand Command { get; }

    /// <summary>False when the run has ended before its test could hang.</summary>
    public bool HasHung => File.Exists(Path.Combine(Root, "hanging"));

    public bool HasServer => SuiteRun.GetCommandLines(Root).Any(line => line.Contains("database.directory", StringComparison.Ordinal));

    public static async Task<HangingRun> StartAsync(TestPlatform platform, string project, IEnumerable<string> arguments)
    {
        var root = Directory.CreateTempSubdirectory("armadillo-hanging-").FullName;
        var run = new HangingRun(root, TestCommand.Start(platform, project, root, [.. platform.OnlyHanging, .. arguments], ("SCENARIO_HANG", "yes")));
        try
        {
            await WaitUntilAsync(() => run.HasHung || run.Command.HasExited, WaitTimeout, "the test to hang");
            return run;
        }
        catch
        {
            run.Dispose();
            throw;
        }
    }

    /// <summary>Waits for the servers, the test host and its guardian to exit. Until then, they may still write below the root.</summary>
    public Task WaitUntilGoneAsync(TimeSpan timeout) => WaitUntilAsync(() => !SuiteRun.IsAnythingRunning(Root), timeout, "every process to be gone");

    public void Dispose()
    {
        Command.Dispose();
        Directory.Delete(Root, recursive: true);
    }

    public static async Task WaitUntilAsync(Func<bool> condition, TimeSpan timeout, string what)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (!condition())
        {
            Assert.False(limit.IsCancellationRequested, $"timed out waiting for {what}");
            await Task.Delay(PollInterval);
        }
    }
}
