using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Sanitizers;

/// <summary>Reads the reports of AddressSanitizer, LeakSanitizer, ThreadSanitizer, UndefinedBehaviorSanitizer and valgrind.</summary>
internal static partial class SanitizerOutput
{
    private const int MaxTextLength = 64_000;
    private const int MaxFrames = 256;

    /// <summary>Returns the reports in a file, duplicates merged.</summary>
    internal static List<SanitizerReport> Parse(string text)
    {
        var reports = new List<SanitizerReport>();
        ReportBuilder? draft = null;
        var position = 0;
        foreach (var raw in text.AsSpan().EnumerateLines())
        {
            var line = raw.Length > MaxTextLength ? raw[..MaxTextLength] : raw;
            if (ParseReportStart(line, position) is { } next)
            {
                draft?.Finish(text, position, reports);
                draft = next;
            }
            else
            {
                draft?.Read(line);
            }

            position += raw.Length;
            position += position < text.Length && text[position] == '\r' && position + 1 < text.Length && text[position + 1] == '\n' ? 2 : 1;
        }

        draft?.Finish(text, text.Length, reports);
        return Merge(reports);
    }

    /// <summary>Merges duplicate reports and counts them.</summary>
    internal static List<SanitizerReport> Merge(IEnumerable<SanitizerReport> reports) =>
    [
        .. reports.GroupBy(report => (report.Tool, report.Kind, report.Instance, report.UserCodeFrame?.Function, report.UserCodeFrame?.File, report.UserCodeFrame?.Line))
            .Select(group => group.First() with { Count = group.Sum(report => report.Count) }),
    ];

    private static ReportBuilder? ParseReportStart(ReadOnlySpan<char> line, int position)
    {
        if (line.Contains("Sanitizer: ", StringComparison.Ordinal) && (line.Contains("ERROR: ", StringComparison.Ordinal) || line.Contains("WARNING: ", StringComparison.Ordinal)))
        {
            var match = Header().Match(line.ToString());
            return !match.Success ? null : new ReportBuilder(position, match.Groups["tool"].Value, ExtractKind(match.Groups["kind"].Value), line.ToString());
        }

        if (line.Contains("leak of ", StringComparison.Ordinal) && Leak().Match(line.ToString()) is { Success: true } leak)
        {
            return new ReportBuilder(position, "LeakSanitizer", $"leak of {leak.Groups["bytes"].Value} bytes", "");
        }

        if (line.Contains(": runtime error: ", StringComparison.Ordinal))
        {
            var start = line.IndexOf(": runtime error: ");
            var draft = new ReportBuilder(position, "UndefinedBehaviorSanitizer", line[(start + 17)..].ToString(), "");
            if (SourceLocation.TryParse(line[..start], out var file, out var lineNumber))
            {
                draft.Location = (file, lineNumber);
            }

            return draft;
        }

        return line.StartsWith("==") && Valgrind().Match(line.ToString()) is { Success: true } found
            ? new ReportBuilder(position, "Valgrind", found.Groups["kind"].Value.Trim(), "")
            : null;
    }

    private static string ExtractKind(string kind)
    {
        var end = $"{kind} ".IndexOf(" on ", StringComparison.Ordinal);
        var name = end < 0 ? kind : kind[..end];
        return (name.StartsWith("attempting ", StringComparison.Ordinal) ? name["attempting ".Length..] : name).Trim();
    }

    // These patterns do not backtrack, because reports may be cut off or contain anything.
    [GeneratedRegex(@"(?<tool>[A-Za-z]+Sanitizer): (?<kind>[A-Za-z-]+( [A-Za-z-]+)*( \(potential deadlock\))?)", RegexOptions.NonBacktracking)]
    private static partial Regex Header();

    [GeneratedRegex(@"^(Direct|Indirect) leak of (?<bytes>\d+) byte", RegexOptions.NonBacktracking)]
    private static partial Regex Leak();

    [GeneratedRegex(@"^==\d+== (?<kind>(Invalid|Conditional jump|Use of uninit|Syscall param|Mismatched free|Source and destination|Process terminating|[\d,]+ (\([^)]*\) )?bytes in [\d,]+ blocks are definitely lost|Possible data race).*)$", RegexOptions.NonBacktracking)]
    private static partial Regex Valgrind();

    [GeneratedRegex(@"\b(thread (?<name>T\d+)|(?<name>T\d+)\)|(?<name>main thread))", RegexOptions.NonBacktracking)]
    private static partial Regex ThreadName();

    [GeneratedRegex(@"^==\d+== +(at|by) 0x[0-9A-F]+: (?<function>.+) \((in )?(?<place>[^()]+)\)$", RegexOptions.NonBacktracking)]
    private static partial Regex ValgrindFrame();

    /// <summary>Code without an object file, for example from a just-in-time compiler.</summary>
    [GeneratedRegex(@"^==\d+== +(at|by) 0x[0-9A-F]+: \?\?\?$", RegexOptions.NonBacktracking)]
    private static partial Regex UnknownValgrindFrame();

    /// <summary>A report while its lines are read. Only the first stack shows where the error occurred; later ones show allocation, release or thread creation.</summary>
    private sealed class ReportBuilder(int start, string tool, string kind, string header)
    {
        private readonly List<StackFrame> _frames = [];
        private string? _thread = FindThread(header);
        private bool _isStackComplete;

        internal (string File, int Line)? Location { get; set; }

        internal void Read(ReadOnlySpan<char> line)
        {
            if (_isStackComplete)
            {
                return;
            }

            if (TryReadFrame(line, out var frame))
            {
                if (_frames.Count < MaxFrames)
                {
                    _frames.Add(frame);
                }
            }
            else if (_frames.Count > 0)
            {
                _isStackComplete = true;
            }
            else
            {
                _thread ??= FindThread(line.ToString());
            }
        }

        internal void Finish(string text, int end, List<SanitizerReport> reports)
        {
            if (_frames.Count == 0 && Location is { } place)
            {
                _frames.Add(new StackFrame("??", place.File, place.Line));
            }

            // The header of a leak report has no stack of its own; its leaks follow.
            if (tool == "LeakSanitizer" && _frames.Count == 0)
            {
                return;
            }

            end = Math.Clamp(end, start, Math.Min(text.Length, start + MaxTextLength));
            reports.Add(new SanitizerReport { Tool = tool, Kind = kind, Thread = _thread, Frames = _frames, Text = text[Math.Min(start, end)..end].TrimEnd() });
        }

        private static string? FindThread(string line) => ThreadName().Match(line) is { Success: true } match ? match.Groups["name"].Value : null;

        private static bool TryReadFrame(ReadOnlySpan<char> line, out StackFrame frame)
        {
            frame = new StackFrame("??");
            if (line.StartsWith("==") && ValgrindFrame().Match(line.ToString()) is { Success: true } match)
            {
                var inSource = SourceLocation.TryParse(match.Groups["place"].ValueSpan, out var source, out var sourceLine);
                frame = inSource ? new StackFrame(match.Groups["function"].Value, source, sourceLine) : new StackFrame(match.Groups["function"].Value, Library: match.Groups["place"].Value);
                return true;
            }

            if (line.StartsWith("==") && UnknownValgrindFrame().IsMatch(line))
            {
                return true;
            }

            var rest = line.Trim();
            var space = rest.IndexOf(' ');
            if (!rest.StartsWith('#') || space < 2 || !int.TryParse(rest[1..space], NumberStyles.None, CultureInfo.InvariantCulture, out _))
            {
                return false;
            }

            rest = rest[space..].Trim();
            if (rest.StartsWith("0x"))
            {
                var end = rest.IndexOf(' ');
                rest = end < 0 ? default : rest[end..].Trim();
                rest = rest.StartsWith("in ") ? rest[3..] : rest;
            }

            // "(BuildId: ab12)" is last, if there is one.
            rest = rest.LastIndexOf("(BuildId: ") is >= 0 and var buildId ? rest[..buildId].Trim() : rest;

            // "(library+0x12)" stands alone, or after the place.
            string? library = null;
            if (rest.EndsWith(")") && rest.LastIndexOf('(') is >= 0 and var open && rest[open..].Contains("+0x", StringComparison.Ordinal))
            {
                library = rest[(open + 1)..rest.LastIndexOf('+')].ToString();
                rest = rest[..open].Trim();
            }

            var last = rest.LastIndexOf(' ');
            if (last > 0 && SourceLocation.TryParse(rest[(last + 1)..], out var file, out var lineNumber))
            {
                frame = new StackFrame(rest[..last].ToString(), file, lineNumber);
                return true;
            }

            rest = last > 0 && rest[(last + 1)..] is "<null>" ? rest[..last] : rest;
            frame = new StackFrame(rest.IsEmpty || rest is "<null>" ? "??" : rest.ToString(), Library: library);
            return true;
        }
    }
}
