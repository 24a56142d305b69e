using System.Globalization;
using Armadillo.Testing.Chaos.Checking;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>Checks whether each operation of a history seems to take effect at one instant between its start and its end.</summary>
public static class Linearizability
{
    private const long FirstRoundBytes = 8 << 20;
    private const long FirstRoundBytesPerOperation = 2048;
    private const long EvidenceBytes = 16 << 20;
    private const long EvidenceSteps = 300_000;

    /// <summary>Checks a history against a model. It needs no servers.</summary>
    /// <typeparam name="TState">The state of the model.</typeparam>
    /// <typeparam name="TInput">What a client asks for.</typeparam>
    /// <typeparam name="TOutput">What it gets.</typeparam>
    /// <param name="history">The operations, in any order, for example a <see cref="History{TInput, TOutput}"/>.</param>
    /// <param name="model">Their sequential behavior.</param>
    /// <param name="limits">When the verdict is <see cref="Verdict.Unknown"/>. Default: after 60 s or 512 MiB.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="ArgumentException">An operation ends before it starts, or a value is compared by reference.</exception>
    /// <exception cref="InvalidOperationException">The model changes a state instead of returning a new one.</exception>
    public static CheckResult Check<TState, TInput, TOutput>(
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Model<TState, TInput, TOutput> model,
        CheckLimits? limits = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(model);
        limits ??= new();
        var deadline = Deadline.After(limits.Timeout, TimeProvider.System);
        var (states, outputs) = model.GetComparers();
        model = model with { StateComparer = states, OutputComparer = outputs };

        // Keys are independent (Horn and Kroening). A first round with little memory keeps a hard key from hiding the violation of another.
        var undecided = SplitByKey(history, model.Key);
        var violation = undecided.Count > 1 ? CheckKeys(static count => FirstRoundBytes + (FirstRoundBytesPerOperation * count)) : null;
        return violation ?? CheckKeys(static _ => long.MaxValue) ?? (undecided.Count == 0
            ? CheckResult.Valid("The history is linearizable.")
            : CheckResult.Unknown(DescribeLimit(limits, deadline.HasPassed, undecided[0].Length)));

        // Returns the first violation, and leaves the keys for which the memory or the time did not suffice.
        CheckResult? CheckKeys(Func<int, long> getMaxBytes)
        {
            (var keys, undecided) = (undecided, []);
            foreach (var indexes in keys)
            {
                var operations = Array.ConvertAll(indexes, index => history[index]);
                var maxBytes = Math.Min(getMaxBytes(indexes.Length), limits.MaxMemoryBytes);
                var (verdict, deadEnd) = KeyCheck.Run(model, operations, new(deadline, maxBytes, long.MaxValue, cancellationToken));
                if (deadEnd is not null)
                {
                    return Explain(model, operations, indexes, deadEnd, deadline.Remaining, Math.Min(EvidenceBytes, limits.MaxMemoryBytes));
                }

                undecided.AddRange(verdict == Verdict.Unknown ? [indexes] : []);
            }

            return null;
        }
    }

    private static CheckResult Explain<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Operation<TInput, TOutput>[] operations,
        int[] indexes,
        DeadEnd<TOutput> deadEnd,
        TimeSpan timeout,
        long maxBytes) => CheckResult.Violated(() =>
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var (evidence, isProof) = new EvidenceSearch<TState, TInput, TOutput>(
            model, operations, deadEnd, () => new(deadline, maxBytes, EvidenceSteps, CancellationToken.None)).Find();
        var summary = DescribeViolation(operations[deadEnd.Culprit], deadEnd.PossibleOutput, isProof);
        return (summary, evidence.Select(index => (indexes[index], operations[index])).ToList());
    });

    private static List<int[]> SplitByKey<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history, Func<TInput, object?>? getKey)
    {
        var indexes = Enumerable.Range(0, history.Count).Where(index => history[index] switch
        {
            { Outcome: OperationOutcome.Succeeded } operation when operation.End < operation.Start =>
                throw new ArgumentException($"The operation at index {index} ends before it starts.", nameof(history)),
            var operation => operation.Outcome != OperationOutcome.Failed,
        });
        var comparer = new ValueComparer("let Key of the model return a string");
        return [.. indexes.GroupBy(index => getKey?.Invoke(history[index].Input), comparer).Select(key => key.ToArray())];
    }

    private static string DescribeViolation<TInput, TOutput>(Operation<TInput, TOutput> culprit, TOutput possibleOutput, bool isProof) =>
        $"The history is not linearizable: {OperationSummary.DescribeInput(culprit.Input)} returned {ValueText.Format(culprit.Output)}, "
        + $"which no order of the operations allows; {ValueText.Format(possibleOutput)} would have been valid. "
        + (isProof ? "These operations prove it:" : "These operations are closest to the contradiction:");

    private static string DescribeLimit(CheckLimits limits, bool isTimeout, int operationCount) => string.Create(
        CultureInfo.InvariantCulture,
        $"The checker reached its limit of {(isTimeout ? ValueText.Seconds(limits.Timeout) : $"{limits.MaxMemoryBytes:N0} bytes")} at a "
        + $"key with {ValueText.Count(operationCount, "operation")}. Use more keys or fewer clients, or raise the {nameof(CheckLimits)}.");
}
