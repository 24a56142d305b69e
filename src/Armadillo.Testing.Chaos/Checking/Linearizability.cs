using System.Globalization;
using Armadillo.Testing.Chaos.Checking;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos;

/// <summary>Checks whether each operation of a history appears to take effect at one instant between its start and its end.</summary>
public static class Linearizability
{
    private const long FirstRoundBytes = 8 << 20;
    private const long FirstRoundBytesPerOperation = 2048;
    private const long EvidenceBytes = 16 << 20;
    private const long EvidenceSteps = 300_000;

    /// <summary>Checks a history against a model. It needs no servers.</summary>
    /// <remarks>
    /// <para>Sorting and copying the history do not count against the limits.</para>
    /// <para>
    /// A register whose written values are unique is checked in O(n log n) for any number of clients. For other histories, and rarely for
    /// one with mismatched compare-and-sets, the cost grows exponentially with the number of concurrent and unknown writes to one key.
    /// </para>
    /// <para>
    /// A violation shows a small set of operations that contradict each other regardless of the outcome of the others. If the checker
    /// cannot find such a set quickly, it shows the operations closest to the contradiction and says so.
    /// </para>
    /// </remarks>
    /// <typeparam name="TState">The state of the model.</typeparam>
    /// <typeparam name="TInput">The type of an operation's input.</typeparam>
    /// <typeparam name="TOutput">The type of an operation's output.</typeparam>
    /// <param name="history">The operations, in any order, for example a <see cref="History{TInput, TOutput}"/>.</param>
    /// <param name="model">Their sequential behavior.</param>
    /// <param name="limits">When the verdict is <see cref="Verdict.Unknown"/>. Default: after 60 s or 512 MiB.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="ArgumentException">An operation ends before it starts, or a value is compared by reference.</exception>
    /// <exception cref="InvalidOperationException">The model changes a state instead of returning a new one.</exception>
    /// <example>
    /// <code>
    /// var history = new History&lt;RegisterCommand, RegisterResult&gt;();
    /// var write = history.Begin(client: 0, RegisterCommand.Write("color", "green"));
    /// history.Succeed(write, RegisterResult.Applied);                   // or Fail, or Abandon for an unknown outcome
    /// var read = history.Begin(client: 1, RegisterCommand.Read("color"));
    /// history.Succeed(read, RegisterResult.Found("green"));
    ///
    /// CheckResult result = Linearizability.Check(history, Model.Register);
    /// Assert.True(result.Verdict == Verdict.Valid, result.ToString());
    /// </code>
    /// </example>
    public static CheckResult Check<TState, TInput, TOutput>(
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Model<TState, TInput, TOutput> model,
        CheckLimits? limits = null,
        CancellationToken cancellationToken = default) => Check(history, model, limits, static text => text, cancellationToken);

    /// <summary>Checks the history of a run, whose secrets must be hidden before a value is cut.</summary>
    internal static CheckResult Check<TState, TInput, TOutput>(
        IReadOnlyList<Operation<TInput, TOutput>> history,
        Model<TState, TInput, TOutput> model,
        CheckLimits? limits,
        Func<string, string> hideSecrets,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(model);
        limits ??= new();
        var deadline = Deadline.After(limits.Timeout, TimeProvider.System);
        var (states, outputs) = model.GetComparers();
        var shortcuts = model is { StateComparer: null, OutputComparer: null } ? model.Shortcuts : null;
        model = model with { StateComparer = states, OutputComparer = outputs, Shortcuts = shortcuts };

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
                var possible = Array.FindAll(operations, operation => operation.Outcome != OperationOutcome.Failed);
                var maxBytes = Math.Min(getMaxBytes(indexes.Length), limits.MaxMemoryBytes);
                var (verdict, deadEnd) = KeyCheck.Run(model, possible, new(deadline, maxBytes, long.MaxValue, cancellationToken));
                if (verdict == Verdict.Violated)
                {
                    return Explain(operations, indexes, deadEnd, deadline.Remaining);
                }

                undecided.AddRange(verdict == Verdict.Unknown ? [indexes] : []);
            }

            return null;
        }

        CheckResult Explain(Operation<TInput, TOutput>[] operations, int[] indexes, DeadEnd<TOutput>? deadEnd, TimeSpan timeout) =>
            CheckResult.Violated(() =>
            {
                var end = Deadline.After(timeout, TimeProvider.System);
                var maxBytes = Math.Min(EvidenceBytes, limits.MaxMemoryBytes);
                var report = new ViolationReport<TState, TInput, TOutput>(
                    model, operations, indexes, () => new(end, maxBytes, EvidenceSteps, CancellationToken.None), hideSecrets);
                return report.Write(deadEnd, end);
            });
    }

    private static List<int[]> SplitByKey<TInput, TOutput>(IReadOnlyList<Operation<TInput, TOutput>> history, Func<TInput, object?>? getKey)
    {
        var count = history.Count;
        for (var index = 0; index < count; index++)
        {
            if (history[index] is { Outcome: OperationOutcome.Succeeded } operation && operation.End < operation.Start)
            {
                throw new ArgumentException($"The operation at index {index} ends before it starts.", nameof(history));
            }
        }

        var comparer = new ValueComparer("let Key of the model return a string");
        var keys = Enumerable.Range(0, count).GroupBy(index => getKey?.Invoke(history[index].Input), comparer);
        return [.. keys.Select(key => key.ToArray())];
    }

    private static string DescribeLimit(CheckLimits limits, bool isTimeout, int operationCount) => string.Create(
        CultureInfo.InvariantCulture,
        $"The checker reached its limit of {(isTimeout ? ValueText.Seconds(limits.Timeout) : $"{limits.MaxMemoryBytes:N0} bytes")} at a "
        + $"key with {ValueText.Count(operationCount, "operation")}. Use more keys or fewer clients, or raise the {nameof(CheckLimits)}.");
}
