using System.Diagnostics;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class KilledHostTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-killed-").FullName;
    private readonly List<Process> _hosts = [];

    public KilledHostTests()
    {
        if (!OperatingSystem.IsWindows())
        {
            // The server runs as another user when the tests run as root.
            File.SetUnixFileMode(_root, File.GetUnixFileMode(_root) | UnixFileMode.OtherExecute);
        }
    }

    public void Dispose()
    {
        foreach (var host in _hosts)
        {
            host.Kill();
            host.WaitForExit();
            host.Dispose();
        }

        Directory.Delete(_root, recursive: true);
    }

    /// <summary>Early kills hit initdb and the copy into the cache, late ones the migrations or the running servers.</summary>
    [Theory]
    [MatrixData(400)]
    [InlineData(800)]
    [MatrixData(1200)]
    [MatrixData(1600)]
    public async Task A_killed_host_leaves_no_server_and_no_incomplete_cache_entry(int milliseconds)
    {
        var host = Start();
        Task ready = host.StandardOutput.ReadLineAsync();
        await ready.WaitAsync(TimeSpan.FromMilliseconds(milliseconds)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        host.Kill();
        await host.WaitForExitAsync();
        await WaitUntilNothingRunsAsync();

        var cache = Path.Combine(_root, "cache");
        foreach (var entry in Directory.Exists(cache) ? Directory.GetDirectories(cache).Where(entry => !entry.EndsWith(".unfinished", StringComparison.Ordinal)) : [])
        {
            Assert.Equal(32, File.ReadAllText(Path.Combine(entry, "password")).Length);
        }

        // The next host starts with the files that are left.
        var next = Start();
        Assert.Equal("ready", await next.StandardOutput.ReadLineAsync());
        next.Kill();
        await next.WaitForExitAsync();
        await WaitUntilNothingRunsAsync();
    }

    [Fact]
    public async Task Two_hosts_that_fill_the_cache_at_once_both_get_a_server()
    {
        Process[] hosts = [Start(), Start()];

        // A host ends with the cause when its start times out. A shorter limit here would hide that, and fail on a busy machine.
        var answers = await Task.WhenAll(hosts.Select(host => host.StandardOutput.ReadLineAsync()));

        foreach (var host in hosts)
        {
            host.Kill();
            await host.WaitForExitAsync();
        }

        Assert.All(answers, answer => Assert.Equal("ready", answer));
        Assert.Equal(2, Directory.GetDirectories(Path.Combine(_root, "cache")).Length);
        await WaitUntilNothingRunsAsync();
    }

    [Fact]
    [Needs("root")]
    public async Task A_user_id_without_a_name_can_run_a_server()
    {
        using var change = Process.Start("chown", ["54321", _root]);
        await change.WaitForExitAsync();
        var host = Start("setpriv", "--reuid=54321", "--regid=54321", "--clear-groups");

        Assert.Equal("ready", await host.StandardOutput.ReadLineAsync());
        host.Kill();
        await host.WaitForExitAsync();
        await WaitUntilNothingRunsAsync();
    }

    private async Task WaitUntilNothingRunsAsync()
    {
        var waiting = Stopwatch.StartNew();
        while (GetCommandLines(_root) is { Count: > 0 } left)
        {
            Assert.True(waiting.Elapsed < TimeSpan.FromMinutes(1), string.Join('\n', left));
            await Task.Delay(50);
        }
    }

    private Process Start(params string[] wrapper)
    {
        string[] command = [.. wrapper, Path.Combine(AppContext.BaseDirectory, "postgres-host"), _root];
        _hosts.Add(Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, Environment = { ["HOME"] = _root } })!);
        return _hosts[^1];
    }

    /// <summary>Returns the command lines of running processes that contain the directory.</summary>
    private static List<string> GetCommandLines(string directory) =>
    [
        .. Directory.EnumerateDirectories("/proc").Where(process => char.IsAsciiDigit(Path.GetFileName(process)[0])).Select(process =>
        {
            try
            {
                return File.ReadAllText(Path.Combine(process, "cmdline")).Replace('\0', ' ');
            }
            catch (IOException)
            {
                return "";
            }
        }).Where(command => command.Contains(directory, StringComparison.Ordinal)),
    ];
}
