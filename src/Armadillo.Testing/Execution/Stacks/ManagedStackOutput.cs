using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>Reads what dotnet-dump prints for <c>clrstack</c>, <c>clrstack -all</c> and <c>dumpasync</c>.</summary>
internal static partial class ManagedStackOutput
{
    private const int MaxAsyncCalls = 1000;

    internal static List<ThreadBacktrace> Parse(string text, bool hasCrashed)
    {
        var threads = new List<ThreadBacktrace>();
        var asyncCalls = 0;
        var frames = new List<StackFrame>();
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.StartsWith("OS Thread Id: 0x") && int.TryParse(FirstWord(line[16..]), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id))
            {
                // The selected thread comes first, and once more in the list of all.
                frames = [];
                if (!threads.Exists(thread => thread.ThreadId == id))
                {
                    threads.Add(new ThreadBacktrace { ThreadId = id, IsCrashed = hasCrashed && threads.Count == 0, Frames = frames });
                }
            }
            else if (line.StartsWith("STACK "))
            {
                frames = [];
                if (asyncCalls++ < MaxAsyncCalls)
                {
                    threads.Add(new ThreadBacktrace { IsAsync = true, Frames = frames });
                }
            }
            else if (Frame().Match(line.ToString()) is { Success: true } frame)
            {
                frames.Add(new StackFrame(
                    GetName(frame.Groups["name"].Value),
                    frame.Groups["file"] is { Success: true } file ? file.Value : null,
                    int.TryParse(frame.Groups["line"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null));
            }
        }

        threads.RemoveAll(thread => thread.Frames.Count == 0);
        return threads;
    }

    /// <summary>Returns whether <c>dumpasync</c> gave up, as it does with a dump written during a garbage collection.</summary>
    internal static bool IsHeapUnreadable(string text) => text.Contains("Unable to examine the heap.", StringComparison.Ordinal);

    private static ReadOnlySpan<char> FirstWord(ReadOnlySpan<char> text) => text.IndexOf(' ') is > 0 and var end ? text[..end] : text;

    /// <summary>The name in the source: the compiler makes a class of each async method.</summary>
    private static string GetName(string name) => AsyncMethod().Replace(Generics().Replace(name, ""), ".$1");

    /// <summary>Two addresses, the state of an async method, the name, the arguments and the place in the source.</summary>
    [GeneratedRegex(@"^\s*[0-9a-fA-F]{16} [0-9a-fA-F]{16} (?:\((?:-?\d+|\s*)\) )?(?<name>[^\[\s(][^(]*)(?:\(.*?\))?(?: \[(?<file>.+) @ (?<line>\d+)\])?\s*$", RegexOptions.CultureInvariant)]
    private static partial Regex Frame();

    [GeneratedRegex(@"\+<(.+)>d__\d+(?:\.MoveNext)?", RegexOptions.CultureInvariant)]
    private static partial Regex AsyncMethod();

    [GeneratedRegex(@"`\d+(?:\[\[.*\]\])?|\[\[.*\]\]", RegexOptions.CultureInvariant)]
    private static partial Regex Generics();
}
