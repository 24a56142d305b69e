using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Processes.Guarding;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Armadillo.Testing;

/// <summary>Which launcher to use.</summary>
public enum ProcessLauncherKind
{
    /// <summary>The Linux launcher where it can work, otherwise the portable one. The default.</summary>
    Automatic,

    /// <summary>
    /// The Linux launcher: exact exit codes and signals, descendants handled too, nothing outlives the test host. Needs Linux on a 64-bit
    /// processor, /proc and the dotnet executable of the running version.
    /// </summary>
    Linux,

    /// <summary>
    /// The portable launcher: exits above 128 are read as signals, core dumps are not detected, and processes that detached
    /// themselves are not found. On Windows it is the same as <see cref="Automatic"/>, which uses job objects there.
    /// </summary>
    Portable,
}

/// <summary>
/// Starts processes that do not outlive the test host: on Linux with exact exits, descendants included in everything; elsewhere on
/// <see cref="System.Diagnostics.Process"/>; or in containers. Disposing it kills everything that it started and that still runs.
/// </summary>
internal interface IProcessLauncher : IAsyncDisposable
{
    /// <summary>Starts the process in a session of its own, standard input closed, default signal handling.</summary>
    /// <exception cref="ProcessLaunchException">The program is missing, not executable, or the system refused.</exception>
    Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken);
}

/// <summary>Creates the launcher for this machine.</summary>
internal static class ProcessLauncher
{
    /// <summary>Creates a launcher. On Linux its guardian starts at once, in the background.</summary>
    /// <param name="kind">Which launcher. Default: the best one that works here.</param>
    /// <param name="timeProvider">Clock for exit times and waits. Default: the system's.</param>
    /// <param name="loggerFactory">Where it logs. Default: nowhere.</param>
    /// <param name="coreBytes">Largest core file of a server without a limit of its own. Default: 0, none is written. The Linux launcher only.</param>
    /// <exception cref="PlatformNotSupportedException"><paramref name="kind"/> asks for one that cannot work here.</exception>
    public static IProcessLauncher Create(
        ProcessLauncherKind kind = ProcessLauncherKind.Automatic,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null,
        long coreBytes = 0)
    {
        timeProvider ??= TimeProvider.System;
        loggerFactory ??= NullLoggerFactory.Instance;
        if (kind != ProcessLauncherKind.Linux && HostPlatform.IsWindows)
        {
            return new WindowsProcessLauncher(timeProvider, new FaultTolerantLogger(loggerFactory.CreateLogger<WindowsProcessLauncher>()));
        }

        if (kind != ProcessLauncherKind.Portable && HostPlatform.IsLinux && Environment.Is64BitProcess
            && File.Exists("/proc/self/stat") && DotnetMuxer.Find() is { } muxer)
        {
            return new LinuxProcessLauncher(muxer, coreBytes, timeProvider, new FaultTolerantLogger(loggerFactory.CreateLogger<LinuxProcessLauncher>()));
        }

        return kind == ProcessLauncherKind.Linux || !HostPlatform.IsPosix
            ? throw new PlatformNotSupportedException(
                "The Linux launcher needs 64-bit Linux, /proc, and dotnet beside the running framework, at DOTNET_ROOT or on PATH.")
            : new PortableProcessLauncher(timeProvider, new FaultTolerantLogger(loggerFactory.CreateLogger<PortableProcessLauncher>()));
    }
}
