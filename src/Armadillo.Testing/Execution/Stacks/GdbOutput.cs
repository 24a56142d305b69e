using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads what gdb prints for <c>bt</c> and <c>thread apply all bt</c>.</summary>
internal static partial class GdbOutput
{
    internal static List<ThreadBacktrace> Parse(string text, bool hasCrashed)
    {
        var threads = new List<ThreadBacktrace>();
        var frames = new List<StackFrame>();
        var isBeforeFirstHeader = true;
        var crashedThreadId = 0;
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.StartsWith("[Current thread is ") && hasCrashed)
            {
                crashedThreadId = ReadThreadId(line);
            }
            else if (line.StartsWith("Thread ") && line.Contains('('))
            {
                frames = [];
                isBeforeFirstHeader = false;
                threads.Add(new ThreadBacktrace { ThreadId = ReadThreadId(line), Name = ReadName(line), Frames = frames });
            }
            else if (line.StartsWith('#') && TryReadFrame(line, out var number, out var frame))
            {
                // The selected thread comes before the first header: once when a core is opened, and once more for "bt".
                if (isBeforeFirstHeader && number == 0)
                {
                    frames = [];
                    threads.Clear();
                    threads.Add(new ThreadBacktrace { Frames = frames });
                }

                frames.Add(frame);
            }
        }

        return PutCrashedThreadFirst(threads, hasCrashed, crashedThreadId);
    }

    /// <summary>Puts the crashed thread first. gdb selects it, and says which one it is when there are several.</summary>
    private static List<ThreadBacktrace> PutCrashedThreadFirst(List<ThreadBacktrace> threads, bool hasCrashed, int crashedThreadId)
    {
        // The selected thread comes twice: before the first header, and with its header.
        if (threads.Count > 1 && threads[0].ThreadId == 0)
        {
            threads.RemoveAt(0);
        }

        threads.RemoveAll(thread => thread.Frames.Count == 0);
        if (hasCrashed && threads.Count > 0)
        {
            var index = Math.Max(0, threads.FindIndex(thread => thread.ThreadId == crashedThreadId));
            var thread = threads[index] with { IsCrashed = true, ThreadId = threads[index].ThreadId == 0 ? crashedThreadId : threads[index].ThreadId };
            threads.RemoveAt(index);
            threads.Insert(0, thread);
        }

        return threads;
    }

    private static int ReadThreadId(ReadOnlySpan<char> line)
    {
        var start = line.IndexOf("(LWP ");
        var rest = start < 0 ? default : line[(start + 5)..];
        var end = rest.IndexOf(')');
        return end > 0 && int.TryParse(rest[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;
    }

    private static string? ReadName(ReadOnlySpan<char> line)
    {
        var start = line.IndexOf('"');
        var end = line.LastIndexOf('"');
        return end > start ? line[(start + 1)..end].ToString() : null;
    }

    internal static bool TryReadFrame(ReadOnlySpan<char> line, out int number, out StackFrame frame)
    {
        frame = new StackFrame("??");
        var space = line.IndexOf(' ');
        if (space < 2 || !int.TryParse(line[1..space], NumberStyles.None, CultureInfo.InvariantCulture, out number))
        {
            number = 0;
            return false;
        }

        var rest = line[space..].Trim();
        if (rest.StartsWith("0x") && rest.IndexOf(" in ") is > 0 and < 24 and var addressEnd)
        {
            rest = rest[(addressEnd + 4)..];
        }

        var (file, sourceLine, library) = ((string?)null, (int?)null, (string?)null);
        if (rest.LastIndexOf(" at ") is > 0 and var at && SourceLocation.TryParse(rest[(at + 4)..], out var path, out var lineNumber))
        {
            (file, sourceLine) = (path, lineNumber);
            rest = rest[..at];
        }
        else if (rest.LastIndexOf(" from ") is > 0 and var from)
        {
            library = rest[(from + 6)..].ToString();
            rest = rest[..from];
        }

        var argumentsStart = IndexOfArguments(rest);
        var function = (argumentsStart < 0 ? rest : rest[..argumentsStart]).Trim();
        frame = new StackFrame(function.IsEmpty ? "??" : function.ToString(), file, sourceLine, library)
        {
            Arguments = argumentsStart < 0 || rest[argumentsStart..].Trim() is "()" ? null : HideStrings(rest[argumentsStart..].Trim()[1..^1]),
        };
        return true;
    }

    /// <summary>Where the last pair of parentheses begins; names of C++ functions can contain some too.</summary>
    private static int IndexOfArguments(ReadOnlySpan<char> text)
    {
        if (text.Length == 0 || text[^1] != ')')
        {
            return -1;
        }

        // Parentheses in strings and characters do not count.
        var code = text.IndexOfAny('"', '\'') < 0 ? text : Literal().Replace(text.ToString(), static literal => new string('_', literal.Length));
        var depth = 0;
        for (var index = code.Length - 1; index >= 0; index--)
        {
            if (code[index] == ')')
            {
                depth++;
            }
            else if (code[index] == '(' && --depth == 0)
            {
                // A space separates them, except in "operator()" and in plain prototypes.
                return index > 0 && code[index - 1] == ' ' ? index : -1;
            }
        }

        return -1;
    }

    private static string HideStrings(ReadOnlySpan<char> arguments) =>
        Literal().Replace(arguments.ToString(), static literal => literal.Value[0] == '"' ? "\"...\"" : literal.Value).Replace("\"...\"...", "\"...\"", StringComparison.Ordinal);

    /// <summary>Matches a string or a character. gdb may cut off the end of a string.</summary>
    [GeneratedRegex("""\"(?:\\.|[^"\\])*(?:"|$)|'(?:\\.[^']*|[^'\\])'""", RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex Literal();
}
