using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Translates between the signals of this machine and those of a container, which always has the numbers of Linux.</summary>
internal static class LinuxSignals
{
    private const int ShellSignalBase = 128;
    private const int LastSignal = 64;

    /// <summary>Those that have other numbers on macOS.</summary>
    private static readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal)
    {
        ["SIGBUS"] = 7,
        ["SIGUSR1"] = 10,
        ["SIGUSR2"] = 12,
        ["SIGCHLD"] = 17,
        ["SIGCONT"] = 18,
        ["SIGSTOP"] = 19,
        ["SIGTSTP"] = 20,
        ["SIGSYS"] = 31,
    };

    /// <summary>Returns the number that a signal has in a container.</summary>
    internal static int GetNumber(ProcessSignal signal) => _numbers.GetValueOrDefault(signal.Name, signal.Number);

    /// <summary>Returns the signal that has a number in a container.</summary>
    internal static ProcessSignal FromNumber(int number) =>
        _numbers.FirstOrDefault(signal => signal.Value == number).Key is { } name ? ProcessSignal.Parse(name) : new ProcessSignal(number);

    /// <summary>Reads the exit code that an engine or an init process reports, in which a signal is 128 plus its number.</summary>
    internal static ProcessExit DecodeExit(int code, DateTimeOffset time) => code is > ShellSignalBase and <= ShellSignalBase + LastSignal
        ? new ProcessExit(null, FromNumber(code - ShellSignalBase), CoreDumped: false, time)
        : new ProcessExit(code, null, CoreDumped: false, time);
}
