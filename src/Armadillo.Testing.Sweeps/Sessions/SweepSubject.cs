using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>What a sweep tries.</summary>
/// <param name="Actions">One action for crashes and lost responses, and several for races.</param>
/// <param name="Application">The application that crashes or loses responses; null for the test process.</param>
/// <param name="Rules">How results are compared with undisturbed runs; null when only the test's invariant decides.</param>
internal sealed record SweepSubject(IReadOnlyList<Func<CancellationToken, Task>> Actions, Instance? Application, VerdictRules? Rules)
{
    /// <summary>The option <c>Ignore</c>, which accepts gaps also when only the invariant decides.</summary>
    public IgnoreList Ignored { get; init; } = new([]);

    /// <summary>Whether the idle system has already been watched, and has sent nothing.</summary>
    public bool IsKnownToBeQuiet { get; init; }

    /// <inheritdoc cref="DerivedVerdict.IsAccepted"/>
    public Func<FindingException, bool>? IsAccepted { get; init; }

    /// <summary>Gets the findings of a sweep that goes on after each; null for one that reports only the worst.</summary>
    public CollectedFindings? Collected { get; init; }

    /// <summary>Whether an action that a failure has left with wrong data is repeated, to see if that completes it.</summary>
    public bool RepeatsAfterFindings { get; init; }

    /// <summary>Watches the first undisturbed runs of a system that is known to be quiet; null for no such check.</summary>
    public SilenceCheck? Silence { get; init; }

    /// <summary>Whether nothing tells the two actions of a race apart, neither to the application nor to the verdict.</summary>
    public bool AreInterchangeable { get; init; }
}
