using System.Globalization;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Diagnostics;

/// <summary>How a process ended. At most one of <see cref="ExitCode"/> and <see cref="Signal"/> is set; neither when the exit code
/// is unknown, for example because only the parent of the process gets it.</summary>
/// <param name="ExitCode">The exit code, from 0 to 255 except on Windows, or <see langword="null"/> if a signal ended the process.</param>
/// <param name="Signal">The signal that ended the process, or <see langword="null"/> when it exited by itself.</param>
/// <param name="CoreDumped">Whether the kernel wrote a core file.</param>
/// <param name="Time">When the exit was noticed (UTC).</param>
public sealed record ProcessExit(int? ExitCode, ProcessSignal? Signal, bool CoreDumped, DateTimeOffset Time)
{
    /// <summary>
    /// The resources that the process used during its lifetime, or <see langword="null"/> if the launcher cannot measure them.
    /// </summary>
    public ProcessResources? Resources { get; init; }

    /// <summary>Whether the kernel killed the process because its container had no memory left.</summary>
    public bool IsOutOfMemory { get; init; }

    /// <summary>Whether the process exited by itself with code 0.</summary>
    public bool IsSuccess => ExitCode == 0;

    /// <inheritdoc/>
    public override string ToString() => Signal is { } signal
        ? $"killed by {signal.Name}{(CoreDumped ? ", core dumped" : "")}{(IsOutOfMemory ? ", out of memory" : "")}"
        : ExitCode is { } status && WindowsExitCodes.IsStatus(status) ? $"exit code 0x{status:X8}"
        : ExitCode is { } code ? string.Create(CultureInfo.InvariantCulture, $"exit code {code}") : "ended, exit code unknown";
}

/// <summary>The resources that a process used during its lifetime.</summary>
/// <param name="PeakMemoryBytes">
/// The peak memory usage. It is at least about 50 MB, because the kernel also counts the process that launched this one.
/// </param>
/// <param name="ProcessorTime">CPU time in user and kernel mode, including that of children that have exited.</param>
public sealed record ProcessResources(long PeakMemoryBytes, TimeSpan ProcessorTime);

/// <summary>Creates a <see cref="ProcessExit"/> from what the system reports.</summary>
internal static class ExitDecoding
{
    private const int Killed = 2;
    private const int Dumped = 3;
    private const int ShellSignalBase = 128;
    private const int LastSignal = 64;

    /// <summary>From si_code and si_status of waitid(2): exact.</summary>
    internal static ProcessExit FromWait(int code, int status, DateTimeOffset time) => code is Killed or Dumped
        ? new ProcessExit(null, new ProcessSignal(status), code == Dumped, time)
        : new ProcessExit(status, null, CoreDumped: false, time);

    /// <summary>
    /// From <see cref="System.Diagnostics.Process.ExitCode"/>, which on Unix folds signals into 128 + n: a program that
    /// exits by itself with such a code is taken for a killed one, and core dumps are not detected.
    /// </summary>
    internal static ProcessExit FromShellExitCode(int code, DateTimeOffset time) =>
        HostPlatform.IsPosix && code is > ShellSignalBase and <= ShellSignalBase + LastSignal
            ? new ProcessExit(null, new ProcessSignal(code - ShellSignalBase), CoreDumped: false, time)
            : new ProcessExit(code, null, CoreDumped: false, time);
}
