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

    /// <summary>The indexes of all operations that the violation affects, such as every lost write. The page marks them.</summary>
    internal IReadOnlyList<int> Affected { get; private init; } = [];

    /// <summary>Creates the result for a correct history.</summary>
    /// <param name="summary">A sentence that describes what was checked.</param>
    public static CheckResult Valid(string summary) => WithoutEvidence(Verdict.Valid, summary);

    /// <summary>Creates the result for a history that allows no verdict, which makes a chaos run inconclusive.</summary>
    /// <param name="summary">Why there is no verdict, in a sentence.</param>
    public static CheckResult Unknown(string summary) => WithoutEvidence(Verdict.Unknown, summary);

    /// <summary>Creates the result for a wrong history.</summary>
    /// <typeparam name="TInput">The type of an operation's input.</typeparam>
    /// <typeparam name="TOutput">The type of an operation's output.</typeparam>
    /// <param name="summary">A short description of the violation.</param>
    /// <param name="history">The history that was checked.</param>
    /// <param name="evidence">The indexes of the operations that show the violation, with the wrong one last.</param>
    /// <exception cref="ArgumentOutOfRangeException">The history has no operation with one of the indexes.</exception>
    public static CheckResult Violated<TInput, TOutput>(
        string summary, IReadOnlyList<Operation<TInput, TOutput>> history, IReadOnlyList<int> evidence)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(summary);
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(evidence);
        foreach (var index in evidence)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index, nameof(evidence));
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, history.Count, nameof(evidence));
        }

        var operations = evidence.Select(index => (index, history[index])).ToList();
        return Violated(() => (summary, operations));
    }

    /// <summary>Returns the summary, and a line for each operation of the evidence.</summary>
    public override string ToString() =>
        string.Join("\n  ", OperationSummary.Describe(SummarizeEvidence(static text => text)).Prepend(Summary));

    internal static CheckResult Violated<TInput, TOutput>(
        Func<(string Summary, List<(int Index, Operation<TInput, TOutput> Operation)> Evidence)> explain) => new(Verdict.Violated, () =>
    {
        var (summary, evidence) = explain();
        return new(
            summary,
            evidence.ConvertAll(entry => entry.Index),
            hideSecrets => evidence.ConvertAll(entry => OperationSummary.Of(entry.Operation, hideSecrets)));
    });

    internal CheckResult WithAffected(IEnumerable<int> indexes) => new(Verdict, () => _reason.Value) { Affected = [.. indexes] };

    internal List<OperationSummary> SummarizeEvidence(Func<string, string> hideSecrets) => _reason.Value.Summarize(hideSecrets);

    private static CheckResult WithoutEvidence(Verdict verdict, string summary)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(summary);
        return new(verdict, () => new(summary, [], static _ => []));
    }

    private sealed record Reason(string Summary, IReadOnlyList<int> Evidence, Func<Func<string, string>, List<OperationSummary>> Summarize);
}
