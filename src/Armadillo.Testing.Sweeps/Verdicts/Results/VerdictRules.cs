using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What the test says about a verdict without an invariant.</summary>
internal sealed record VerdictRules
{
    /// <summary>The tables, rows and fields that are not compared.</summary>
    public IReadOnlyList<string> Ignore { get; init; } = [];

    /// <summary>Takes the place of <see cref="Ignore"/> where others note too which patterns have matched.</summary>
    public IgnoreList? SharedIgnore { get; init; }

    /// <summary>Whether the actions are known to write only ignored data, so that their responses are enough for a verdict.</summary>
    public bool WritesOnlyIgnoredData { get; init; }

    /// <summary>The findings that do not fail the sweep.</summary>
    public SweepFindings Allow { get; init; }

    /// <summary>The tolerances that are findings.</summary>
    public SweepTolerances Disallow { get; init; }

    /// <summary>The calls and messages that may be sent again.</summary>
    public IReadOnlyList<string> SafeToRepeat { get; init; } = [];

    /// <summary>Further headers that are idempotency keys.</summary>
    public IReadOnlyList<string> IdempotencyHeaders { get; init; } = [];

    /// <summary>Whether a failed action is repeated.</summary>
    public bool CallerRepeats { get; init; }

    /// <summary>Tells which responses below 400 are refusals; null when the test does not say.</summary>
    public Func<HttpResponseMessage, string, bool>? IsRefusal { get; init; }
}
