using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Processes;

/// <summary>Finds the server that a program has left running in the background when it exited.</summary>
internal static class BackgroundProcesses
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);
    private const int MaxPolls = 100;

    /// <summary>Returns name and pid of the process; <see langword="null"/> when there is none.</summary>
    /// <param name="exited">The program that has exited.</param>
    /// <param name="temporaryDirectory">Its directory for temporary files, which its environment contains.</param>
    /// <param name="port">Where the server will listen; <see langword="null"/> without a port.</param>
    public static Task<string?> FindAsync(ProcessIdentity exited, string temporaryDirectory, int? port) =>
        HostPlatform.IsLinux ? FindOnLinuxAsync(exited, temporaryDirectory, port) : Task.FromResult<string?>(null);

    [SupportedOSPlatform("linux")]
    private static async Task<string?> FindOnLinuxAsync(ProcessIdentity exited, string temporaryDirectory, int? port)
    {
        // The guardian adopts what a server leaves.
        var candidates = ProcessSnapshot.Take().All
            .FindAll(process => process.IsAlive && process.StartTicks >= exited.StartTicks
                && ProcFile.Contains(process.ParentPid, "cmdline"u8, "armadillo-guardian"u8));
        var directory = Encoding.UTF8.GetBytes(temporaryDirectory);
        if (candidates.Find(process => ProcFile.Contains(process.Pid, "environ"u8, directory)) is { Pid: > 0 } found)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{ProcFile.ReadName(found.Pid)} (pid {found.Pid})");
        }

        // Some servers overwrite their environment. The port identifies them, but they open it after their parent has left.
        _ = candidates.RemoveAll(process => ProcFile.Contains(process.Pid, "environ"u8, "TMPDIR="u8));
        for (var poll = 0; port is { } number && candidates.Count > 0 && poll < MaxPolls; poll++)
        {
            if (Listeners.DescribeOwner(number) is { } owner)
            {
                return owner;
            }

            await Task.Delay(_pollInterval, TimeProvider.System).ConfigureAwait(false);
        }

        return null;
    }
}
