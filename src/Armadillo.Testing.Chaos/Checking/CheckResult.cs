using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The verdict about a history, and the reason for it.</summary>
public sealed class CheckResult
{
    private readonly IReadOnlyList<string> _evidenceLines;

    private CheckResult(Verdict verdict, string summary, IReadOnlyList<int> evidence, IReadOnlyList<string> evidenceLines) =>
        (Verdict, Summary, Evidence, _evidenceLines) = (verdict, summary, evidence, evidenceLines);

    /// <summary>Whether the history is correct.</summary>
    public Verdict Verdict { get; }

    /// <summary>The reason, in a sentence or two.</summary>
    public string Summary { get; }

    /// <summary>The indexes of the operations that show a violation. The last one has the output that is wrong.</summary>
    public IReadOnlyList<int> Evidence { get; }

    /// <summary>Returns the summary, and a line for each operation of the evidence.</summary>
    public override string ToString() => string.Join("\n  ", _evidenceLines.Prepend(Summary));

    internal static CheckResult Valid(string summary) => new(Verdict.Valid, summary, [], []);

    internal static CheckResult Unknown(string summary) => new(Verdict.Unknown, summary, [], []);

    internal static CheckResult Violated<TInput, TOutput>(
        string summary, IReadOnlyList<Operation<TInput, TOutput>> history, IReadOnlyList<int> evidence) =>
        new(Verdict.Violated, summary, evidence, [.. evidence.Select(index => $"{OperationSummary.Of(history[index], text => text)}")]);
}
