using System.Diagnostics;
using Armadillo.Testing.Misbehaver;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Logs;

/// <summary>Runs another test host in a user namespace, which has its own inotify limits, so that other processes are not affected.</summary>
[Slow]
public sealed class InotifyLimitTests() : TestsInDirectory("armadillo-tests-")
{
    [Theory]
    [InlineData("max_inotify_instances")]
    [InlineData("max_inotify_watches")]
    public async Task Logs_are_read_even_when_inotify_limits_are_exhausted(string limit)
    {
        if ((await RunAsync("true")).ExitCode != 0)
        {
            return; // This machine allows no user namespaces.
        }

        var host = Path.Combine(AppContext.BaseDirectory, "topology-host");
        var (exitCode, output) = await RunAsync(
            $"echo 0 > /proc/sys/user/{limit} && exec '{host}' cycles '{Root}' '{Workbench.MisbehaverPath}' 1");

        Assert.True(exitCode == 0, output);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(string script)
    {
        var start = new ProcessStartInfo("unshare", ["--user", "--map-root-user", "sh", "-c", script]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(Workbench.TimeoutToken);
        var error = process.StandardError.ReadToEndAsync(Workbench.TimeoutToken);
        await process.WaitForExitAsync(Workbench.TimeoutToken);
        return (process.ExitCode, await output + await error);
    }
}
