namespace Armadillo.Testing.Diagnostics;

/// <summary>A message that a process wrote about its failure: a failed assertion, an unhandled exception or a fatal log line.</summary>
/// <param name="Kind">The kind of message, for example <c>assertion</c>.</param>
/// <param name="Lines">The message as it was written, all of its lines.</param>
/// <param name="Function">The function that the message names.</param>
/// <param name="File">The source file that the message names.</param>
/// <param name="Line">Line in <paramref name="File"/>.</param>
public sealed record FailureMessage(string Kind, IReadOnlyList<string> Lines, string? Function = null, string? File = null, int? Line = null)
{
    /// <summary>Kind of a message by the .NET runtime, whose process has no native stack worth reading.</summary>
    internal const string DotnetException = ".NET exception";
}
