using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>The verdict about a history, and the reason for it.</summary>
/// <remarks>The smallest evidence may take longer to find than the verdict, so it is searched for when it is first needed.</remarks>
public sealed class CheckResult
{
    private readonly Lazy<Reason> _reason;

    private CheckResult(Verdict verdict, Func<Reason> explain) => (Verdict, _reason) = (verdict, new(explain));

    /// <summary>Whether the history is correct.</summary>
    public Verdict Verdict { get; }

    /// <summary>The reason, in a sentence or two.</summary>
    public string Summary => _reason.Value.Summary;

    /// <summary>The indexes of the operations that show a violation. The last one has the output that is wrong.</summary>
    public IReadOnlyList<int> Evidence => _reason.Value.Evidence;

    /// <summary>Returns the summary, and a line for each operation of the evidence.</summary>
    public override string ToString() => string.Join("\n  ", _reason.Value.Lines.Prepend(Summary));

    internal static CheckResult Valid(string summary) => new(Verdict.Valid, () => new(summary, [], []));

    internal static CheckResult Unknown(string summary) => new(Verdict.Unknown, () => new(summary, [], []));

    internal static CheckResult Violated<TInput, TOutput>(
        string summary, IReadOnlyList<Operation<TInput, TOutput>> history, IReadOnlyList<int> evidence) =>
        Violated(() => (summary, evidence.Select(index => (index, history[index])).ToList()));

    internal static CheckResult Violated<TInput, TOutput>(
        Func<(string Summary, List<(int Index, Operation<TInput, TOutput> Operation)> Evidence)> explain) => new(Verdict.Violated, () =>
    {
        var (summary, evidence) = explain();
        var lines = evidence.ConvertAll(entry => $"{OperationSummary.Of(entry.Operation, static text => text)}");
        return new(summary, evidence.ConvertAll(entry => entry.Index), lines);
    });

    private sealed record Reason(string Summary, IReadOnlyList<int> Evidence, IReadOnlyList<string> Lines);
}
