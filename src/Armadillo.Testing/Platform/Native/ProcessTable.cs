using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>Queries the process table.</summary>
internal static class ProcessTable
{
    /// <summary>Start time of a running process (on Linux: clock ticks since boot), or null when no such process runs. A zombie does not run.</summary>
    public static long? GetStartTicks(int pid)
    {
        if (!HostPlatform.IsLinux)
        {
            return GetStartTicksPortably(pid);
        }

        return ProcStat.TryRead(pid, out var stat) && stat.IsAlive ? stat.StartTicks : null;
    }

    /// <summary>Whether the process with this start time still runs. Elsewhere than on Linux, the time is computed, and not by every process to the same digit.</summary>
    public static bool IsRunning(int pid, long startTicks) =>
        GetStartTicks(pid) is { } ticks && Math.Abs(ticks - startTicks) <= (HostPlatform.IsLinux ? 0 : TimeSpan.TicksPerSecond);

    /// <summary>Whether the process is suspended by a signal or a debugger. Known on Linux only.</summary>
    public static bool IsSuspended(int pid, long startTicks) =>
        HostPlatform.IsLinux && ProcStat.TryRead(pid, out var stat) && stat.StartTicks == startTicks && stat.State is 'T' or 't';

    /// <summary>Whether a process has its working directory in or below this one, for example a server that somebody started there by hand. Known on Linux only.</summary>
    public static bool HasProcessIn(string directory) => HostPlatform.IsLinux && FindProcessIn(directory);

    [SupportedOSPlatform("linux")]
    private static bool FindProcessIn(string directory)
    {
        string prefix;
        try
        {
            prefix = ResolveLinks(directory.TrimEnd('/')) + "/";
        }
        catch (IOException)
        {
            // Another test host has deleted it.
            return false;
        }

        return ProcessSnapshot.Take().All.Any(process => GetWorkingDirectory(process.Pid) is { } path && (path + "/").StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Resolves symbolic links in all parts of a path, as the kernel does for working directories.</summary>
    private static string ResolveLinks(string directory) => Path.GetDirectoryName(directory) is not { } parent
        ? directory
        : Path.Combine(ResolveLinks(parent), Path.GetFileName(directory)) is var path && Directory.ResolveLinkTarget(path, returnFinalTarget: true) is { } target
            ? ResolveLinks(target.FullName)
            : path;

    private static string? GetWorkingDirectory(int pid) => FileErrors.ReadOr(null, () =>
        File.ResolveLinkTarget($"/proc/{pid.ToString(CultureInfo.InvariantCulture)}/cwd", returnFinalTarget: false)?.FullName);

    private static long? GetStartTicksPortably(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            return process.StartTime.ToUniversalTime().Ticks;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // It does not run, or belongs to somebody else on Windows.
            return null;
        }
    }
}
