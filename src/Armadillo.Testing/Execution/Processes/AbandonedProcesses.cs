using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Kills the processes that a launcher left behind when its guardian exited, found by identity or by a marker in the environment.</summary>
[SupportedOSPlatform("linux")]
internal static class AbandonedProcesses
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="marker">What the environment of each of them contains.</param>
    /// <param name="launchedProcesses">Processes that were started by the launcher itself.</param>
    /// <param name="sinceTicks">Start time of the guardian: nothing older can belong to it, so nothing older is read.</param>
    internal static async Task KillAsync(string marker, List<ProcessIdentity> launchedProcesses, long sinceTicks)
    {
        var markerBytes = Encoding.UTF8.GetBytes(marker);
        var startTimestamp = TimeProvider.System.GetTimestamp();
        var interval = TimeSpan.FromMilliseconds(1);
        var isConfirming = false;
        while (TimeProvider.System.GetElapsedTime(startTimestamp) < Timeout)
        {
            var running = Find(markerBytes, launchedProcesses, sinceTicks);
            foreach (var process in running)
            {
                _ = ProcessHandle.Signal(process.Pid, process.StartTicks, LibC.SigKill);
            }

            if (running.Count == 0 && isConfirming)
            {
                return;
            }

            // The table is not read at one moment, so a process that forks may be missed once.
            isConfirming = running.Count == 0;

            await Task.Delay(interval, TimeProvider.System).ConfigureAwait(false);
            interval = interval < TimeSpan.FromMilliseconds(25) ? interval * 2 : interval;
        }
    }

    private static List<ProcStat> Find(byte[] marker, List<ProcessIdentity> launchedProcesses, long sinceTicks) =>
        ProcessSnapshot.Take().All.FindAll(process => process.IsAlive && (launchedProcesses.Contains(new ProcessIdentity(process.Pid, process.StartTicks))
                || (process.StartTicks >= sinceTicks && ProcFile.Contains(process.Pid, "environ"u8, marker))));
}

/// <summary>
/// The environment variable that identifies all descendants of an instance, even in another session. Value: <c>launcherId/instanceId/name</c>.
/// </summary>
internal static class InstanceMarker
{
    internal const string Variable = "ARMADILLO_INSTANCE";

    internal static string CreateEntry(string launcherId, int instanceId, string name) => CreatePrefix(launcherId, instanceId) + name;

    /// <summary>What the environment of every descendant of one instance contains.</summary>
    internal static string CreatePrefix(string launcherId, int instanceId) =>
        string.Create(CultureInfo.InvariantCulture, $"{CreatePrefix(launcherId)}{instanceId}/");

    /// <summary>Returns the prefix of the launcher from that of one of its instances.</summary>
    internal static string GetLauncherPrefix(string instancePrefix) => instancePrefix[..(instancePrefix.IndexOf('/', StringComparison.Ordinal) + 1)];

    /// <summary>What the environment of every descendant of any instance contains.</summary>
    internal static string CreatePrefix(string launcherId) => $"{Variable}={launcherId}/";
}
