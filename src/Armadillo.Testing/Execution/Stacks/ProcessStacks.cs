using System.Globalization;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Diagnostics;

/// <summary>One call in a stack.</summary>
/// <param name="Function">The name of the function, <c>??</c> when the executable has no symbol for it.</param>
/// <param name="File">The source file, when the executable has debug information.</param>
/// <param name="Line">Line in <paramref name="File"/>.</param>
/// <param name="Library">The library that holds the function, when the tool names it.</param>
public sealed record StackFrame(string Function, string? File = null, int? Line = null, string? Library = null)
{
    /// <summary>Arguments as the debugger prints them; the text of strings is left out, because it may be a secret.</summary>
    public string? Arguments { get; init; }

    /// <summary>File name and line, for example <c>server.cpp:12</c>.</summary>
    public string? Location => File is null ? null : Line is null ? Path.GetFileName(File) : string.Create(CultureInfo.InvariantCulture, $"{Path.GetFileName(File)}:{Line}");

    /// <inheritdoc/>
    public override string ToString() => $"{Function}{(Arguments is null ? "" : $"({Arguments})")}{(Location is { } location ? $" at {location}" : Library is null ? "" : $" in {Path.GetFileName(Library)}")}";
}

/// <summary>The calls that one thread was in.</summary>
public sealed record ThreadBacktrace
{
    /// <summary>The thread id in the operating system; 0 when the tool does not print it.</summary>
    public int ThreadId { get; init; }

    /// <summary>The name of the thread; core files do not hold it.</summary>
    public string? Name { get; init; }

    /// <summary>Whether this thread received the signal that ended the process.</summary>
    public bool IsCrashed { get; init; }

    /// <summary>Whether this is not a thread but a chain of waiting async methods (.NET applications).</summary>
    public bool IsAsync { get; init; }

    /// <summary>The calls, innermost first.</summary>
    public required IReadOnlyList<StackFrame> Frames { get; init; }

    /// <summary>Whether the thread only waits for work or for time to pass.</summary>
    public bool IsIdle => !IsCrashed && StackFrames.IsIdle(Frames);

    /// <summary>
    /// The innermost call that belongs to the executable itself, not to a runtime library that aborts or waits on its behalf.
    /// </summary>
    public StackFrame? UserCodeFrame => StackFrames.FindUserCode(Frames);
}

/// <summary>The stacks of all threads of one process.</summary>
public sealed record ProcessStacks
{
    /// <summary>The source of the stacks: a core file or the live process.</summary>
    public required string Source { get; init; }

    /// <summary>The process; not the server itself when one of its children crashed.</summary>
    public int Pid { get; init; }

    /// <summary>The tool that read the stacks, or <see langword="null"/> if none could.</summary>
    public string? Tool { get; init; }

    /// <summary>How long reading took.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>The threads, the crashed one first.</summary>
    public IReadOnlyList<ThreadBacktrace> Threads { get; init; } = [];

    /// <summary>Why there are no stacks, or not all of them.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The thread that received the signal, or <see langword="null"/> for a live process.</summary>
    public ThreadBacktrace? CrashedThread => Threads.FirstOrDefault(thread => thread.IsCrashed);
}
