using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing;

/// <summary>A POSIX signal by number, printed by name.</summary>
/// <param name="Number">The signal number as the system counts it, 1 to 64.</param>
public readonly record struct ProcessSignal(int Number)
{
    private static readonly Dictionary<int, string> Names = new()
    {
        [1] = "SIGHUP",
        [2] = "SIGINT",
        [3] = "SIGQUIT",
        [4] = "SIGILL",
        [5] = "SIGTRAP",
        [6] = "SIGABRT",
        [HostPlatform.BusErrorSignal] = "SIGBUS",
        [8] = "SIGFPE",
        [9] = "SIGKILL",
        [HostPlatform.FirstUserSignal] = "SIGUSR1",
        [11] = "SIGSEGV",
        [HostPlatform.SecondUserSignal] = "SIGUSR2",
        [13] = "SIGPIPE",
        [14] = "SIGALRM",
        [15] = "SIGTERM",
        [HostPlatform.ContinueSignal] = "SIGCONT",
        [HostPlatform.StopSignal] = "SIGSTOP",
        [HostPlatform.TerminalStopSignal] = "SIGTSTP",
        [HostPlatform.ChildSignal] = "SIGCHLD",
        [21] = "SIGTTIN",
        [22] = "SIGTTOU",
        [24] = "SIGXCPU",
        [25] = "SIGXFSZ",
        [26] = "SIGVTALRM",
        [27] = "SIGPROF",
        [28] = "SIGWINCH",
        [HostPlatform.BadSystemCallSignal] = "SIGSYS",
    };

    /// <summary>Hang up (1), which makes many servers reopen their log files.</summary>
    public static ProcessSignal Hangup => new(1);

    /// <summary>Interrupt (2): PostgreSQL's fast shutdown.</summary>
    public static ProcessSignal Interrupt => new(2);

    /// <summary>Quit (3).</summary>
    public static ProcessSignal Quit => new(3);

    /// <summary>Abort (6), raised by failed assertions.</summary>
    public static ProcessSignal Abort => new(6);

    /// <summary>Kill (9): cannot be handled.</summary>
    public static ProcessSignal Kill => new(9);

    /// <summary>Segmentation fault (11).</summary>
    public static ProcessSignal SegmentationFault => new(11);

    /// <summary>Terminate (15), the usual request for a graceful stop.</summary>
    public static ProcessSignal Terminate => new(15);

    /// <summary>Continue (18, on macOS 19): ends a suspension.</summary>
    public static ProcessSignal Continue => new(HostPlatform.ContinueSignal);

    /// <summary>Stop (19, on macOS 17): suspends the process; cannot be handled.</summary>
    public static ProcessSignal Stop => new(HostPlatform.StopSignal);

    /// <summary>
    /// Returns the signal with the given name or number. <c>SIGTERM</c>, <c>TERM</c> and <c>15</c> are equivalent, and case is ignored.
    /// <c>SIGRTMIN+3</c> is 37.
    /// </summary>
    /// <exception cref="FormatException">There is no such signal. The message lists the names.</exception>
    public static ProcessSignal Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= 64)
        {
            return new ProcessSignal(number);
        }

        foreach (var (known, name) in Names)
        {
            if (name.Equals(text, StringComparison.OrdinalIgnoreCase) || name.AsSpan(3).Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return new ProcessSignal(known);
            }
        }

        const string RealTime = "RTMIN+";
        var start = text.StartsWith("SIG", StringComparison.OrdinalIgnoreCase) ? 3 : 0;
        if (text.AsSpan(start).StartsWith(RealTime, StringComparison.OrdinalIgnoreCase)
            && int.TryParse(text.AsSpan(start + RealTime.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var offset) && offset <= 30)
        {
            return new ProcessSignal(34 + offset);
        }

        throw new FormatException($"'{text}' is not a signal. Give a number from 1 to 64, or one of {string.Join(", ", Names.Values)}.");
    }

    /// <summary>The name as signal(7) spells it, for example <c>SIGKILL</c>.</summary>
    public string Name => Names.TryGetValue(Number, out var name) ? name : string.Create(CultureInfo.InvariantCulture, $"signal {Number}");

    /// <inheritdoc/>
    public override string ToString() => Name;
}
