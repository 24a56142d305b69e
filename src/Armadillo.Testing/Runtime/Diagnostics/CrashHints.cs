using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Diagnostics;

/// <summary>What an exit means for any program, and what to look at first.</summary>
internal static partial class CrashHints
{
    private const string EngineMemoryAdvice =
        "give the engine more memory (Docker Desktop: Settings > Resources, or .wslconfig with WSL 2), or run fewer servers at once: "
        + $"lower Tests:{nameof(TestOptions.PoolSize)}, or raise Tests:{nameof(TestOptions.ReservedMemoryPerInstance)}.";

    internal static string? Explain(ProcessExit exit, IReadOnlyList<FailureMessage> causes, bool isInUnlimitedContainer) => exit switch
    {
        { Signal.Number: 6 } when causes is [.., { Kind: FailureMessage.DotnetException }] => "aborted by the .NET runtime",
        { IsOutOfMemory: true } when isInUnlimitedContainer => "the container engine's machine ran out of memory",
        { IsOutOfMemory: true } => "the container reached its memory limit",
        { Signal.Number: 9 } => "killed from outside, or by the kernel when memory ran out",
        { Signal.Number: 6 } when causes is [.., { Kind: "fatal" }] => "aborted by itself",
        { Signal.Number: 6 } => "aborted: a failed assertion or std::terminate",
        { Signal.Number: 11 or 7 } => "invalid memory access",
        { Signal.Number: 15 or 2 } => "ended from outside",
        { Signal.Number: 4 } => "illegal instruction: built for another processor, or a compiler's trap",
        { Signal.Number: 8 } => "arithmetic error, for example a division by zero",
        { Signal.Number: 31 } => "forbidden system call",
        { ExitCode: 0 } => "exited with code 0, but nothing had asked it to stop",
        { ExitCode: 126 } => "the program could not be executed",
        { ExitCode: 127 } => "the program was not found",
        { ExitCode: { } code } => WindowsExitCodes.Explain(code),
        _ => null,
    };

    /// <summary>One sentence, or <see langword="null"/> when the report speaks for itself.</summary>
    internal static string? Find(CrashReport report)
    {
        if (report.WasInjected)
        {
            return null;
        }

        if (report.IsPortConflict)
        {
            return $"{FindPortOwner(report) ?? "another process"} has its port.";
        }

        if (report.Exit.IsOutOfMemory)
        {
            return report.IsInUnlimitedContainer
                ? EngineMemoryAdvice
                : $"give it more with {nameof(ContainerSpec)}.{nameof(ContainerSpec.MemoryBytes)}, or let it use less.";
        }

        // An engine does not always learn that its machine's kernel was the killer.
        if (report.Exit.Signal == ProcessSignal.Kill && report.IsInUnlimitedContainer && !HostPlatform.IsLinux)
        {
            return $"if nobody killed it, {EngineMemoryAdvice}";
        }

        if (report.Exit.Signal == ProcessSignal.Kill && !HostPlatform.IsWindows)
        {
            return "if nobody killed it, the kernel's log names it: dmesg | grep -i 'killed process'.";
        }

        if (report.Sanitizers.Count > 0)
        {
            return "the whole report is in the log directory, in the file whose name begins with sanitizer or valgrind.";
        }

        if (report.Stacks?.CrashedThread is { Frames: { Count: > 32 } frames } && frames.Skip(1).Take(30).Select(frame => frame.Function).Distinct().Count() <= 3)
        {
            return $"{frames[1].Function} calls itself endlessly, until the stack was full.";
        }

        if (report.Stacks?.CrashedThread is { } crashed && crashed.UserCodeFrame?.Line is null && report.Causes.All(cause => cause.Line is null))
        {
            return "the program has no debug information; build it with -g and do not strip it to get lines.";
        }

        if (report.LastLines.Count == 0 && report.Location is null)
        {
            return $"it wrote no log line; does it log to a file of its own below {report.Directory}?";
        }

        return report.Exit.ExitCode is > 0 or < WindowsExitCodes.Killed && report.Location is null && report.Circumstances.Count == 0
            ? $"run the command line below in {(HostPlatform.IsWindows ? "PowerShell" : "a shell")} to see it fail by itself."
            : null;
    }

    /// <summary>The process that listens on the port that the program names when it complains.</summary>
    private static string? FindPortOwner(CrashReport report) => report.Causes.SelectMany(cause => cause.Lines).Concat(report.LastLines.Select(line => line.Text))
        .Where(line => line.Contains("in use", StringComparison.OrdinalIgnoreCase))
        .SelectMany(line => Port().Matches(line)).Select(match => Listeners.DescribeOwner(int.Parse(match.Value, CultureInfo.InvariantCulture)))
        .FirstOrDefault(holder => holder is not null);

    // Not the parts of a date or a time.
    [GeneratedRegex(@"(?<=[: ])(?<!\d:\d\d:)\d{2,5}\b(?![:.-]\d)", RegexOptions.CultureInvariant)]
    private static partial Regex Port();
}
