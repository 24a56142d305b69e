namespace Armadillo.Testing;

/// <summary>Which stream of a process a line came from.</summary>
public enum LogSource
{
    /// <summary>Standard output.</summary>
    Output,

    /// <summary>Standard error.</summary>
    Error,
}

/// <summary>One line that a process wrote.</summary>
/// <param name="Time">The time when the line was read (UTC), usually within milliseconds of when it was written.</param>
/// <param name="Source">The stream that the line was written to.</param>
/// <param name="Text">The line without its line ending.</param>
public sealed record LogLine(DateTimeOffset Time, LogSource Source, string Text)
{
    /// <summary>Whether the line was written before its file was followed, so that <see cref="Time"/> may be much later.</summary>
    internal bool IsBacklog { get; init; }
}
