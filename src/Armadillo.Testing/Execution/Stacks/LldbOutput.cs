using System.Globalization;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads what lldb prints for <c>thread backtrace all</c>.</summary>
internal static class LldbOutput
{
    internal static List<ThreadBacktrace> Parse(string text, bool hasCrashed)
    {
        var threads = new List<ThreadBacktrace>();
        var frames = new List<StackFrame>();
        foreach (var raw in text.AsSpan().EnumerateLines())
        {
            var isSelected = raw.StartsWith("* ");
            var line = raw.TrimStart(" *");
            if (line.StartsWith("thread #"))
            {
                frames = [];
                threads.Add(new ThreadBacktrace { ThreadId = ReadThreadId(line), IsCrashed = hasCrashed && isSelected, Frames = frames });
            }
            else if (line.StartsWith("frame #") && line.IndexOf(": ") is > 0 and var colon)
            {
                frames.Add(ReadFrame(line[(colon + 2)..]));
            }
        }

        threads.RemoveAll(thread => thread.Frames.Count == 0);
        return [.. threads.OrderByDescending(thread => thread.IsCrashed)];
    }

    private static int ReadThreadId(ReadOnlySpan<char> line)
    {
        var start = line.IndexOf("tid = ");
        var rest = start < 0 ? default : line[(start + 6)..];
        var end = rest.IndexOf(',');
        return int.TryParse(end < 0 ? rest : rest[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0;
    }

    /// <summary><c>0x… module`function(arguments) at file:line:column</c>.</summary>
    private static StackFrame ReadFrame(ReadOnlySpan<char> line)
    {
        var tick = line.IndexOf('`');
        var before = tick < 0 ? line : line[..tick];
        var module = before[(before.IndexOf(' ') + 1)..].ToString();
        var rest = tick < 0 ? default : line[(tick + 1)..];
        var (file, sourceLine) = ((string?)null, (int?)null);
        if (rest.LastIndexOf(" at ") is > 0 and var at && SourceLocation.TryParse(rest[(at + 4)..], out var path, out var lineNumber))
        {
            (file, sourceLine) = (path, lineNumber);
            rest = rest[..at];
        }

        var end = rest.IndexOf('(') is > 0 and var open ? open : rest.Length;
        var function = rest[..end].Trim();
        function = function.StartsWith("::") ? function[2..] : function;
        return new StackFrame(function.IsEmpty ? "??" : function.ToString(), file, sourceLine, module.Length == 0 ? null : module);
    }
}
