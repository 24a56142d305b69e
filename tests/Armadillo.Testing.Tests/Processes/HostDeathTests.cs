using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Xunit.Abstractions;

namespace Armadillo.Testing.Tests.Processes;

/// <summary>
/// Nothing outlives the test host. The variable HOST_DEATH_ROUNDS repeats each case (scripts/host-death.sh), and
/// HOST_DEATH_LOG names a file that gets one line per death, with the time until all processes were gone.
/// </summary>
[Slow]
public sealed class HostDeathTests(ITestOutputHelper output) : IDisposable
{
    private static readonly int Rounds = int.Parse(Environment.GetEnvironmentVariable("HOST_DEATH_ROUNDS") ?? "1", CultureInfo.InvariantCulture);
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-doom-").FullName;

    private static string? LogPath => Environment.GetEnvironmentVariable("HOST_DEATH_LOG") is { Length: > 0 } path ? path : null;

    public static TheoryData<string> Deaths =>
        ["SIGKILL", "SIGKILL to the tree", "SIGTERM", "SIGINT", "SIGKILL to the group", "SIGINT to the group", "failfast", "exit", "return", "throw"];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [MemberData(nameof(Deaths))]
    public async Task Nothing_outlives_the_host(string death)
    {
        for (var round = 0; round < Rounds; round++)
        {
            await KillAndWait(death, Directory.CreateDirectory(Path.Combine(_directory, $"{round}")).FullName);
        }
    }

    [Fact]
    public async Task Instances_die_even_when_host_and_guardian_are_killed_together()
    {
        using var host = Start(_directory);
        var (all, instances) = await ReadProcessesAsync(host);
        Assert.Equal(8, instances.Count);
        try
        {
            // Suspended first, so that the guardian cannot react to the death of the host.
            Assert.Equal(0, Posix.Kill(all[0].Pid, 19));
            Assert.Equal(0, Posix.Kill(host.Id, 9));
            var elapsed = await Task.Factory.StartNew(() => Measure(host, () => Posix.Kill(all[0].Pid, 9), instances), TaskCreationOptions.LongRunning);
            Report(string.Create(CultureInfo.InvariantCulture, $"host and guardian: {instances.Count(Workbench.IsRunning)} of {instances.Count} alive after {elapsed:F0} ms"));
            Assert.DoesNotContain(instances, Workbench.IsRunning);
        }
        finally
        {
            // Processes that the instances started may survive, but only in this case.
            all.ForEach(process => ProcessHandle.Signal(process.Pid, process.StartTicks, LibC.SigKill));
        }
    }

    private static void Kill(Process host, string death)
    {
        // setsid made the host the leader of its own group, so a signal to the group does not reach the test run.
        _ = death switch
        {
            "SIGKILL" => Posix.Kill(host.Id, 9),
            "SIGKILL to the tree" => KillTree(host),
            "SIGTERM" => Posix.Kill(host.Id, 15),
            "SIGINT" => Posix.Kill(host.Id, 2),
            "SIGKILL to the group" => Posix.Kill(-host.Id, 9),
            "SIGINT to the group" => Posix.Kill(-host.Id, 2),
            _ => SendCommand(host, death),
        };
    }

    /// <summary>Kills the whole tree, as the hang detection of the test platform does.</summary>
    private static int KillTree(Process host)
    {
        host.Kill(entireProcessTree: true);
        return 0;
    }

    private static int SendCommand(Process host, string death)
    {
        host.StandardInput.WriteLine(death);
        host.StandardInput.Flush();
        return 0;
    }

    private static Process Start(string directory)
    {
        var start = new ProcessStartInfo("setsid")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, "doomed-host"));
        start.ArgumentList.Add(Workbench.MisbehaverPath);
        start.ArgumentList.Add(directory);
        return Process.Start(start)!;
    }

    private async Task KillAndWait(string death, string directory)
    {
        using var host = Start(directory);
        try
        {
            await KillAndWait(death, host, (await ReadProcessesAsync(host)).All);
        }
        finally
        {
            host.Kill();
        }
    }

    /// <summary>Returns the guardian first, then its instances, then the rest.</summary>
    private static async Task<(List<ProcessIdentity> All, List<ProcessIdentity> Instances)> ReadProcessesAsync(Process host)
    {
        var all = new List<ProcessIdentity>();
        var instances = new List<ProcessIdentity>();
        while (await host.StandardOutput.ReadLineAsync(Workbench.TimeoutToken) is { } line && line != "ready")
        {
            var parts = line.Split(' ');
            all.Add(new ProcessIdentity(int.Parse(parts[0], CultureInfo.InvariantCulture), long.Parse(parts[1], CultureInfo.InvariantCulture)));
            if (parts.Length == 3)
            {
                instances.Add(all[^1]);
            }
        }

        return (all, instances);
    }

    private async Task KillAndWait(string death, Process host, List<ProcessIdentity> processes)
    {
        // The guardian, eight instances, a child, two daemons; perhaps two more children, and shells that are about to exit.
        Assert.InRange(processes.Count(Workbench.IsRunning), 12, 16);

        // On a dedicated thread, because a stalled thread pool would distort the measurement.
        var elapsed = await Task.Factory.StartNew(() => Measure(host, () => Kill(host, death), processes), TaskCreationOptions.LongRunning);
        var alive = processes.FindAll(Workbench.IsRunning);
        Report(string.Create(CultureInfo.InvariantCulture, $"{death}: {alive.Count} of {processes.Count} alive after {elapsed:F0} ms"));
        Assert.Empty(alive);
        await host.WaitForExitAsync(Workbench.TimeoutToken);
    }

    /// <summary>Returns the milliseconds from the exit of the host, which may itself be slow, to the exit of all processes.</summary>
    private static double Measure(Process host, Action kill, List<ProcessIdentity> processes)
    {
        using var pause = new ManualResetEventSlim();
        var timeout = Workbench.TimeoutToken;
        kill();
        while (ProcStat.TryRead(host.Id, out var stat) && stat.IsAlive && !timeout.IsCancellationRequested)
        {
            pause.Wait(1);
        }

        var clock = Stopwatch.StartNew();
        while (processes.Exists(Workbench.IsRunning) && !timeout.IsCancellationRequested)
        {
            pause.Wait(1);
        }

        return clock.Elapsed.TotalMilliseconds;
    }

    private void Report(string line)
    {
        output.WriteLine(line);
        if (LogPath is { } path)
        {
            File.AppendAllText(path, line + "\n");
        }
    }
}
