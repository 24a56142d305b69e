using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Transactions;

namespace Armadillo.Testing.Chaos;

/// <summary>Checks the isolation of transactions that append unique values to lists and read those lists.</summary>
/// <remarks>
/// This follows Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (2020). A read of a list shows
/// the order of all earlier appends, and with it the dependencies between transactions in which Adya defines the isolation levels.
/// </remarks>
public static class ListAppendChecker
{
    /// <summary>Checks a history against an isolation level. It needs no servers.</summary>
    /// <param name="history">The transactions, in any order. An output has the steps of its input, with the values of each read.</param>
    /// <param name="isolation">The isolation level to check.</param>
    /// <param name="limits">The memory at which the verdict is <see cref="Verdict.Unknown"/>. The timeout does not apply.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="ArgumentException">A value is appended to a key twice, or an output does not match its input.</exception>
    public static CheckResult Check(
        IReadOnlyList<Operation<ListAppendStep[], ListAppendStep[]>> history,
        IsolationGuarantee isolation,
        CheckLimits? limits = null,
        CancellationToken cancellationToken = default)
    {
        var (findings, analysis, isComplete) = Analyze(history, isolation, (limits ?? new()).MaxMemoryBytes, cancellationToken);
        var forbidden = findings.FindAll(finding => Finding.GetForbiddingLevel(finding.Anomaly) <= isolation);
        if (forbidden.Count > 0)
        {
            var shown = forbidden.MinBy(finding => finding.IsCycle ? finding.Transactions.Count : 0)!;
            var others = forbidden.Count > 1 ? $" The history also has {JoinNames(forbidden.Except([shown]))}." : "";
            var summary = $"The transactions violate {GetName(isolation)} with {Finding.GetName(shown.Anomaly)}. {shown.Text}{others} "
                + (shown.Transactions.Count == 1 ? "This is T1:" : "These are the transactions, starting with T1:");
            return CheckResult.Violated(summary, history, shown.Transactions);
        }

        if (!isComplete)
        {
            return CheckResult.Unknown($"The dependencies between the transactions need too much memory. Raise the {nameof(CheckLimits)}.");
        }

        var committed = ValueText.Count(analysis.IsCommitted.Count(isCommitted => isCommitted), "committed transaction");
        var allowed = findings.Count > 0 ? $" They show {JoinNames(findings)}, which that level allows." : "";
        return CheckResult.Valid(
            $"No violation of {GetName(isolation)} was found in {committed} with {ValueText.Count(analysis.ReadCount, "read")}.{allowed}");
    }

    /// <summary>Returns the kinds of anomalies in a history that an isolation level forbids, in the order of their declaration.</summary>
    /// <param name="history">The transactions, in any order. An output has the steps of its input, with the values of each read.</param>
    /// <param name="isolation">The level. Default: serializable, which forbids all but those through real time.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <remarks>In a large history with many cycles, one kind of cycle may hide a rarer one.</remarks>
    /// <exception cref="ArgumentException">A value is appended to a key twice, or an output does not match its input.</exception>
    public static IReadOnlyList<IsolationAnomaly> FindAnomalies(
        IReadOnlyList<Operation<ListAppendStep[], ListAppendStep[]>> history,
        IsolationGuarantee isolation = IsolationGuarantee.Serializable,
        CancellationToken cancellationToken = default)
    {
        var (findings, _, _) = Analyze(history, isolation, long.MaxValue, cancellationToken);
        return [.. findings.Select(finding => finding.Anomaly).Where(anomaly => Finding.GetForbiddingLevel(anomaly) <= isolation)];
    }

    internal static void ThrowIfUndefined(IsolationGuarantee isolation)
    {
        if (!Enum.IsDefined(isolation))
        {
            throw new ArgumentOutOfRangeException(nameof(isolation), isolation, "It is not an isolation level.");
        }
    }

    private static (List<Finding> Findings, ReadAnalysis Analysis, bool IsComplete) Analyze(
        IReadOnlyList<Operation<ListAppendStep[], ListAppendStep[]>> history,
        IsolationGuarantee isolation,
        long maxBytes,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(history);
        ThrowIfUndefined(isolation);
        Operation<ListAppendStep[], ListAppendStep[]>[] transactions = [.. history];
        var analysis = new ReadAnalysis(transactions, isolation == IsolationGuarantee.ReadUncommitted, cancellationToken);
        var hasRealTime = isolation == IsolationGuarantee.StrictSerializable;
        var graph = DependencyGraph.Create(transactions, analysis, hasRealTime, maxBytes);
        var cycles = graph is null ? [] : CycleAnomalies.Find(graph, hasRealTime, cancellationToken);
        return ([.. analysis.Findings.Concat(cycles).OrderBy(finding => finding.Anomaly)], analysis, graph is not null);
    }

    private static string JoinNames(IEnumerable<Finding> findings) =>
        string.Join(", ", findings.Select(finding => Finding.GetName(finding.Anomaly)));

    private static string GetName(IsolationGuarantee isolation) => isolation switch
    {
        IsolationGuarantee.ReadUncommitted => "read uncommitted",
        IsolationGuarantee.ReadCommitted => "read committed",
        IsolationGuarantee.SnapshotIsolation => "snapshot isolation",
        IsolationGuarantee.Serializable => "serializability",
        _ => "strict serializability",
    };
}
