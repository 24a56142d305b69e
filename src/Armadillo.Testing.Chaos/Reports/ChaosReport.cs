using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Reports;

namespace Armadillo.Testing.Chaos;

/// <summary>What a chaos run has done and found.</summary>
public sealed record ChaosReport
{
    internal ChaosReport()
    {
    }

    /// <summary>How it has ended.</summary>
    public ChaosVerdict Verdict { get; internal init; }

    /// <summary>The reason for the verdict.</summary>
    public string Summary { get; internal init; } = "";

    /// <summary>The seed of its schedule.</summary>
    public int Seed { get; internal init; }

    /// <summary>The value of the environment variable <c>ARMADILLO_CHAOS_SEED</c> that repeats these faults.</summary>
    public string Replay { get; internal init; } = "";

    /// <summary>The faults, in their order.</summary>
    public IReadOnlyList<ChaosFault> Faults { get; internal init; } = [];

    /// <summary>The number of operations that have succeeded.</summary>
    public int SucceededCount { get; internal init; }

    /// <summary>The number of operations that are known to have had no effect.</summary>
    public int FailedCount { get; internal init; }

    /// <summary>The number of operations whose outcome is unknown.</summary>
    public int UnknownCount { get; internal init; }

    /// <summary>The operations that show a violation, a line each. The last one has the output that is wrong.</summary>
    public IReadOnlyList<string> Evidence => [.. EvidenceOperations.Select(operation => ReportText.Describe(operation, Faults))];

    /// <summary>The file with the history as JSON Lines; <see langword="null"/> when the run has passed.</summary>
    public string? HistoryPath { get; internal init; }

    /// <summary>The HTML file that draws the history; <see langword="null"/> when the run has passed.</summary>
    public string? PagePath { get; internal init; }

    internal IReadOnlyList<OperationSummary> EvidenceOperations { get; init; } = [];

    /// <summary>The most common error of the operations; null when there was none.</summary>
    internal string? CommonError { get; init; }

    /// <summary>Sentences about shrinking and saving.</summary>
    internal IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>Returns the verdict with its evidence, the faults, and how to repeat them.</summary>
    public override string ToString() => ReportText.Compose(this);
}
