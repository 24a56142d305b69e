using Armadillo.Testing.Callbacks;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A sweep has found points that break the invariant, or could prove nothing.</summary>
public sealed class SweepException : Exception, IExplainedFailure
{
    internal SweepException(string message, IReadOnlyList<string> brokenPoints, Exception? cause = null)
        : base(message, cause) => BrokenPoints = brokenPoints;

    /// <summary>The points that break the invariant, as <see cref="SweepOptions.Only"/> takes them.</summary>
    public IReadOnlyList<string> BrokenPoints { get; }

    /// <summary>What a sweep without an invariant has found. It is none when only an invariant is broken.</summary>
    public SweepFindings Findings { get; internal init; }

    /// <summary>Why the sweep could prove nothing, in one line without advice. Default: the first line of the message.</summary>
    internal string Observation { get => field ?? Message.Split('\n')[0].TrimEnd(':', '.'); init; }

    /// <summary>What is wrong with each failed run.</summary>
    internal IReadOnlyList<Exception> Failures { get; init; } = [];

    /// <summary>Is equal for findings that one change of the code fixes, also on other routes; null when nothing shows that.</summary>
    internal string? Cause { get; init; }

    /// <summary>The kind of bug and what it is about, such as <c>lost update of scores.points</c>; null for no known kind.</summary>
    internal string? Title { get; init; }

    /// <summary>The line of the application at which the bug does its harm; null when it is not known.</summary>
    internal SourceLocation? Location { get; init; }

    /// <summary>The same findings with one exception for each cause, the worst first. Each has its own message and diagrams.</summary>
    internal IReadOnlyList<SweepException> Parts { get => field ?? [this]; init; }

    /// <summary>The same findings with one exception for each write that causes some of them; none if they have the same.</summary>
    internal IReadOnlyList<SweepException> PartsByWrite { get; set; } = [];

    /// <summary>Draws the failed runs with their rows, their source and their fix in HTML, without secrets.</summary>
    internal Func<string>? DrawRuns { get; init; }

    bool IExplainedFailure.IsExplained => BrokenPoints.Count > 0;
}
