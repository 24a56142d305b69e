using System.Text.RegularExpressions;

namespace Armadillo.Testing.Diagnostics;

/// <summary>Recognizes the native stack that a runtime or a crash handler has written to the log before the process died.</summary>
internal static partial class PrintedBacktrace
{
    /// <summary>Whether the log repeats the stack of the crashed thread, which the report has from a debugger.</summary>
    public static bool IsRepeatedIn(CrashReport report) =>
        report.Stacks?.CrashedThread?.UserCodeFrame is { Function.Length: > 0 } frame
        && report.LastLines.Any(line => IsFrame(line.Text) && Names(line.Text, frame.Function));

    public static bool IsFrame(string line) => Frame().IsMatch(line);

    /// <summary>Tools spell the parameters differently, and a short name such as <c>run</c> is part of many others.</summary>
    private static bool Names(string line, string function) =>
        function.Split('(')[0] is { Length: > 0 } name && Regex.IsMatch(line, $@"[ (]{Regex.Escape(name)}([ (+]|$)");

    /// <summary>The formats of Node.js and Rust, of gdb and Boost, and of <c>backtrace_symbols</c>.</summary>
    [GeneratedRegex(
        @"^ *(\d+[:#]|#\d+) +0x[0-9a-fA-F]+ |^\S+\(\S*\) ?\[0x[0-9a-f]+\]$", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex Frame();
}
