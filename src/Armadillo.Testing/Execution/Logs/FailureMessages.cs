using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Logs;

/// <summary>
/// Finds what a program wrote about its own crash. Knows the runtimes whose messages name a source line: the C library, C++, Python, .NET, the JVM,
/// Go, Rust, Node.js and shells. For all other programs it finds fatal log lines.
/// </summary>
internal static partial class FailureMessages
{
    private const int MaxLines = 60;
    private const string AssertionMarker = "Assertion ";
    private const string CrashTopic = "{crash}";

    /// <summary>Text that marks a fatal line, even when many lines follow it. The JSON ones are those of zap, pino, Serilog and Google's format.</summary>
    private static readonly string[] FatalLevelMarkers = ["FATAL", CrashTopic, "PANIC:", "\"level\":\"fatal\"", "\"level\":\"panic\"", "\"severity\":\"CRITICAL\"", "level=fatal", "\"level\": \"fatal\"", "\"level\":60,", "\"@l\":\"Fatal\""];

    /// <summary>Finds such lines in a log that is too long to keep in memory.</summary>
    internal static LogScanner FatalLineScanner { get; } = new([.. FatalLevelMarkers, ": Assertion `"]);

    /// <summary>Text that identifies a fatal line of any program, wherever it stands in the line.</summary>
    private static readonly string[] FatalMarkers = [.. FatalLevelMarkers, "*** stack smashing", "*** buffer overflow", "double free or corruption", "corrupted size vs. prev_size", "corrupted double-linked list"];

    private static readonly string[] AllocatorErrorPrefixes = ["free(): ", "malloc(): ", "malloc_consolidate(): ", "realloc(): ", "munmap_chunk(): ", "unsorted double linked list"];

    /// <summary>The messages, oldest first.</summary>
    /// <param name="lines">Lines of one stream.</param>
    internal static List<FailureMessage> Find(IReadOnlyList<string> lines)
    {
        var found = new List<FailureMessage>();
        for (var index = 0; index < lines.Count; index++)
        {
            if (ParseAt(lines, index) is { } message)
            {
                found.Add(message);
                index += message.Lines.Count - 1;

                // A crash handler names the cause first, then memory and backtrace.
                while (message.Lines[^1].Contains(CrashTopic, StringComparison.Ordinal)
                    && index + 1 < lines.Count && lines[index + 1].Contains(CrashTopic, StringComparison.Ordinal))
                {
                    index++;
                }
            }
        }

        return found;
    }

    private static FailureMessage? ParseAt(IReadOnlyList<string> lines, int index)
    {
        var line = lines[index];
        if (line.Length is 0 or > 16 * 1024)
        {
            return null;
        }

        if (line.Contains("Traceback (most recent call last)", StringComparison.Ordinal))
        {
            // The last call comes last, and the message after it.
            var end = index + 1;
            while (end < lines.Count && end - index < MaxLines && lines[end].StartsWith(' '))
            {
                end++;
            }

            return CreateMessage("exception", lines, index, Math.Min(lines.Count, end + 1), PythonFrame(), useLastMatch: true);
        }

        if (line.Contains("Unhandled exception. ", StringComparison.Ordinal) || line.StartsWith("Process terminated.", StringComparison.Ordinal) || line == "Stack overflow.")
        {
            // A message may span several lines, so the stack frames show where it ends.
            var end = index + 1;
            for (var next = end; next < lines.Count && next - index < MaxLines; next++)
            {
                end = DotnetStackLine().IsMatch(lines[next]) ? next + 1 : end;
                if (end > index + 1 && next > end + 1)
                {
                    break;
                }
            }

            var exception = CreateMessage(FailureMessage.DotnetException, lines, index, end, DotnetFrame());
            return exception.File is null ? CreateMessage(FailureMessage.DotnetException, lines, index, end, NonSystemDotnetFrame()) : exception;
        }

        if (line.StartsWith("Exception in thread ", StringComparison.Ordinal))
        {
            return TakeWhile("exception", lines, index, static next => next.StartsWith("\tat ", StringComparison.Ordinal) || next.StartsWith("Caused by: ", StringComparison.Ordinal) || next.StartsWith("\t... ", StringComparison.Ordinal), JavaFrame());
        }

        if (line.StartsWith("panic: ", StringComparison.Ordinal) || line.StartsWith("fatal error: ", StringComparison.Ordinal))
        {
            return TakeWhile("panic", lines, index, static next => next.Length == 0 || next[0] is '\t' or '[' || next.EndsWith(')') || next.StartsWith("goroutine ", StringComparison.Ordinal) || next.StartsWith("created by ", StringComparison.Ordinal), GoFrame());
        }

        if (line.StartsWith("thread '", StringComparison.Ordinal) && line.Contains(" panicked at ", StringComparison.Ordinal))
        {
            return CreateMessage("panic", lines, index, Math.Min(lines.Count, index + 2), RustLocation());
        }

        if (FindFirstNodeFrame(lines, index) is { } firstFrame)
        {
            var end = firstFrame;
            while (end < lines.Count && end - firstFrame < MaxLines && (lines[end].StartsWith("    at ", StringComparison.Ordinal) || lines[end].StartsWith("Emitted '", StringComparison.Ordinal)))
            {
                end++;
            }

            return CreateMessage("exception", lines, index, end, NodeFrame());
        }

        if (line.StartsWith("terminate called ", StringComparison.Ordinal))
        {
            return TakeWhile("exception", lines, index, static next => next.StartsWith("  what(): ", StringComparison.Ordinal));
        }

        if (line.Contains(AssertionMarker, StringComparison.Ordinal) && Assertion().IsMatch(line))
        {
            return CreateMessage("assertion", lines, index, index + 1, Assertion());
        }

        if (MayBeShellError(line) && ShellError().IsMatch(line))
        {
            return CreateMessage("error", lines, index, index + 1, ShellError());
        }

        if (line.StartsWith("*** FATAL ", StringComparison.Ordinal) && line.EndsWith(" ***", StringComparison.Ordinal))
        {
            // Redis prints this heading above the actual error.
            return CreateMessage("fatal", lines, index, Math.Min(lines.Count, index + 4));
        }

        return FatalMarkers.Any(marker => line.Contains(marker, StringComparison.Ordinal)) || AllocatorErrorPrefixes.Any(marker => line.StartsWith(marker, StringComparison.Ordinal))
            ? CreateMessage("fatal", lines, index, index + 1)
            : null;
    }

    /// <summary>Finds the first stack frame after a Node.js message. If its first line names an error, the message may have several lines.</summary>
    private static int? FindFirstNodeFrame(IReadOnlyList<string> lines, int index)
    {
        const int MaxMessageLines = 12;
        var colon = lines[index].IndexOf(':', StringComparison.Ordinal);
        var end = Math.Min(lines.Count, index + 1 + (colon > 0 && lines[index].AsSpan(0, colon).TrimEnd("]").Contains("Error", StringComparison.Ordinal) ? MaxMessageLines : 1));
        for (var next = index + 1; next < end; next++)
        {
            if (lines[next].StartsWith("    at ", StringComparison.Ordinal))
            {
                // Frames inside of Node.js come first and name no file of the program.
                return lines[next].Contains("node:", StringComparison.Ordinal) || NodeFrame().IsMatch(lines[next]) ? next : null;
            }
        }

        return null;
    }

    /// <summary>Avoids the regular expression for most lines: its first use takes longer than everything else here.</summary>
    private static bool MayBeShellError(string line)
    {
        var rest = line.AsSpan(line.IndexOf(": ", StringComparison.Ordinal) is > 0 and var colon ? colon + 2 : line.Length);
        return rest.StartsWith("line ", StringComparison.Ordinal) || (!rest.IsEmpty && char.IsAsciiDigit(rest[0]));
    }

    private static FailureMessage TakeWhile(string kind, IReadOnlyList<string> lines, int start, Func<string, bool> belongsToMessage, Regex? locationPattern = null)
    {
        var end = start + 1;
        while (end < lines.Count && end - start < MaxLines && belongsToMessage(lines[end]))
        {
            end++;
        }

        return CreateMessage(kind, lines, start, end, locationPattern);
    }

    private static FailureMessage CreateMessage(string kind, IReadOnlyList<string> lines, int start, int end, Regex? locationPattern = null, bool useLastMatch = false)
    {
        var messageLines = lines.Skip(start).Take(end - start).ToList();
        var matches = locationPattern is null ? [] : messageLines.Select(line => locationPattern.Match(line)).Where(match => match.Success).ToList();
        var match = useLastMatch ? matches.LastOrDefault() : matches.FirstOrDefault();
        return match is null
            ? new FailureMessage(kind, messageLines)
            : new FailureMessage(
                kind,
                messageLines,
                match.Groups["function"] is { Success: true, Length: > 0 } function ? function.Value : null,
                match.Groups["file"] is { Success: true } file ? file.Value : null,
                int.TryParse(match.Groups["line"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null);
    }

    // None of them backtracks: a log line may hold anything and be long.
    [GeneratedRegex(@"^  File ""(?<file>[^""]+)"", line (?<line>\d+)(, in (?<function>.+))?", RegexOptions.NonBacktracking)]
    private static partial Regex PythonFrame();

    [GeneratedRegex(@"^   at (?<function>.+) in (?<file>.+):line (?<line>\d+)", RegexOptions.NonBacktracking)]
    private static partial Regex DotnetFrame();

    [GeneratedRegex(@"^(   at | ---> |   --- |Repeat|-----)", RegexOptions.NonBacktracking)]
    private static partial Regex DotnetStackLine();

    [GeneratedRegex(@"^   at (?<function>([^S]|S[^y]|Sy[^s]).+)$", RegexOptions.NonBacktracking)]
    private static partial Regex NonSystemDotnetFrame();

    [GeneratedRegex(@"^\tat (?<function>[^(]+)\((?<file>[^:)]+):(?<line>\d+)\)", RegexOptions.NonBacktracking)]
    private static partial Regex JavaFrame();

    [GeneratedRegex(@"^\t(?<file>/[^:]+\.go):(?<line>\d+)", RegexOptions.NonBacktracking)]
    private static partial Regex GoFrame();

    [GeneratedRegex(@"(?<file>[^ ,']+\.rs):(?<line>\d+)", RegexOptions.NonBacktracking)]
    private static partial Regex RustLocation();

    [GeneratedRegex(@"^    at ((?<function>[^(]+) \()?(file://)?(?<file>[^():]+):(?<line>\d+):\d+\)?$", RegexOptions.NonBacktracking)]
    private static partial Regex NodeFrame();

    [GeneratedRegex(@"(^|: |\s)(?<file>[^\s:]+):(?<line>\d+): ((?<function>[^`]+): )?Assertion [`'].*failed", RegexOptions.NonBacktracking)]
    private static partial Regex Assertion();

    [GeneratedRegex(@"^(?<file>[^\s:]+): (line )?(?<line>\d+): .+", RegexOptions.NonBacktracking)]
    private static partial Regex ShellError();
}
