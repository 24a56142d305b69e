using System.Globalization;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads what <c>eu-stack -v</c> prints: a line for each frame, and one more for its place in the source.</summary>
internal static class EuStackOutput
{
    internal static List<ThreadBacktrace> Parse(string text, bool hasCrashed)
    {
        var threads = new List<ThreadBacktrace>();
        var frames = new List<StackFrame>();
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.StartsWith("TID ") && int.TryParse(line[4..].TrimEnd(':'), NumberStyles.None, CultureInfo.InvariantCulture, out var id))
            {
                frames = [];

                // It lists the threads in the order of the core, which begins with the one that received the signal.
                threads.Add(new ThreadBacktrace { ThreadId = id, IsCrashed = hasCrashed && threads.Count == 0, Frames = frames });
            }
            else if (line.StartsWith('#') && line.IndexOf("0x") is > 0 and var address)
            {
                frames.Add(ReadFrame(line[address..]));
            }
            else if (line.StartsWith("    ") && frames.Count > 0 && SourceLocation.TryParse(line.Trim(), out var file, out var number))
            {
                frames[^1] = frames[^1] with { File = file, Line = number };
            }
        }

        threads.RemoveAll(thread => thread.Frames.Count == 0);
        return threads;
    }

    /// <summary><c>0x… - 1 function - module</c>; the 1 marks return addresses.</summary>
    private static StackFrame ReadFrame(ReadOnlySpan<char> line)
    {
        var space = line.IndexOf(' ');
        var rest = space < 0 ? default : line[space..].Trim();
        rest = rest.StartsWith("- 1") ? rest[3..].Trim() : rest;
        string? module = null;
        if (rest.LastIndexOf("- ") is >= 0 and var dash && (dash == 0 || rest[dash - 1] == ' '))
        {
            module = rest[(dash + 2)..].ToString();
            rest = rest[..dash].Trim();
        }

        return new StackFrame(rest.IsEmpty ? "??" : rest.ToString(), Library: module);
    }
}
