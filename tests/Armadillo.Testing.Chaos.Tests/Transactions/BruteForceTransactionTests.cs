using System.Collections.Immutable;
using static Armadillo.Testing.Chaos.IsolationGuarantee;
using Lists = System.Collections.Immutable.ImmutableDictionary<string, System.Collections.Immutable.ImmutableList<int>>;

namespace Armadillo.Testing.Chaos.Tests.Transactions;

/// <summary>Compares the checker with a search that runs the transactions in every order, and that knows nothing about graphs.</summary>
[Slow]
public sealed class BruteForceTransactionTests
{
    private static readonly int _count = Matrix.Choose(usual: 500, inMatrix: 5000);

    private static readonly string[] _keys = ["x", "y", "z"];
    private static readonly Lists _empty = _keys.ToImmutableDictionary(key => key, _ => ImmutableList<int>.Empty);

    [Theory]
    [InlineData(ReadCommitted)]
    [InlineData(SnapshotIsolation)]
    [InlineData(Serializable)]
    [InlineData(StrictSerializable)]
    public void Random_histories_get_the_same_verdict(IsolationGuarantee level)
    {
        var violations = 0;
        for (var seed = 0; seed < _count; seed++)
        {
            // Snapshot isolation depends on the order of appends, which only a read can show.
            var random = new Random(seed);
            var history = Generate(random, readsAllAtEnd: level == SnapshotIsolation || random.Next(2) == 0);

            var result = ListAppendChecker.Check(history, level);

            var expected = HasOrder([_empty], [.. history], level) ? Verdict.Valid : Verdict.Violated;
            Assert.True(
                expected == result.Verdict,
                $"Seed {seed} is {expected}: {result}\n"
                + string.Join('\n', history.Select(entry => $"{entry.Outcome} {string.Join(", ", entry.Output ?? entry.Input)}")));
            violations += expected == Verdict.Violated ? 1 : 0;
        }

        Assert.InRange(violations, _count / 20, _count * 9 / 10);
    }

    /// <summary>Interleaves the steps of transactions in a database whose reads may be dirty, stale or from a snapshot.</summary>
    private static List<TransactionOperation> Generate(Random random, bool readsAllAtEnd)
    {
        var (value, time, mode) = (0, 0, random.Next(4));
        var running = Enumerable.Range(0, random.Next(2, 6)).Select(_ => new Running(random.Next(1, 4))).ToList();
        List<Lists> states = [_empty];
        List<TransactionOperation> history = [];
        while (running.Count > 0)
        {
            var transaction = running[random.Next(running.Count)];
            transaction.Start ??= time;
            transaction.Snapshot ??= random.Next(3) == 0 ? states[random.Next(states.Count)] : states[^1];
            time++;
            var key = _keys[random.Next(_keys.Length)];
            if (transaction.Steps.Count == transaction.Length)
            {
                var outcome = random.Next(8) switch
                {
                    0 => OperationOutcome.Failed,
                    1 => OperationOutcome.Unknown,
                    _ => OperationOutcome.Succeeded,
                };
                if (outcome == OperationOutcome.Succeeded || (outcome == OperationOutcome.Unknown && random.Next(2) == 0))
                {
                    states.Add(Apply(states[^1], transaction.Steps));
                }

                history.Add(TransactionHistories.Create([.. transaction.Steps], outcome, transaction.Start.Value, time));
                running.Remove(transaction);
            }
            else if (random.Next(2) == 0)
            {
                transaction.Steps.Add(ListAppendStep.Append(key, ++value));
            }
            else
            {
                var seen = mode switch
                {
                    0 => transaction.Snapshot,
                    1 => states[random.Next(states.Count)],
                    _ => running.Where(other => other != transaction && random.Next(2) == 0)
                        .Aggregate(states[^1], (state, other) => Apply(state, other.Steps)),
                };
                transaction.Steps.Add(ListAppendStep.Read(key, Apply(seen, transaction.Steps)[key]));
            }
        }

        if (readsAllAtEnd)
        {
            var reads = Array.ConvertAll(_keys, key => ListAppendStep.Read(key, states[^1][key]));
            history.Add(TransactionHistories.Create(reads, OperationOutcome.Succeeded, time + 1, time + 2));
        }

        return history;
    }

    private static Lists Apply(Lists state, IEnumerable<ListAppendStep> steps) => steps.Where(step => step.Appended is not null)
        .Aggregate(state, (lists, step) => lists.SetItem(step.Key, lists[step.Key].Add(step.Appended!.Value)));

    /// <summary>The definitions of Crooks and others, "Seeing is Believing": each level says from which states one may read.</summary>
    private static bool HasOrder(ImmutableList<Lists> states, ImmutableList<TransactionOperation> rest, IsolationGuarantee level)
    {
        return rest.TrueForAll(other => other.Outcome != OperationOutcome.Succeeded) || rest.Exists(next =>
            next.Outcome != OperationOutcome.Failed
            && !(level == StrictSerializable && rest.Exists(other => other.Outcome == OperationOutcome.Succeeded && other.End < next.Start))
            && (next.Outcome == OperationOutcome.Unknown || CanRead(next.Output))
            && HasOrder(states.Add(Apply(states[^1], next.Input)), rest.Remove(next), level));

        bool CanRead(ListAppendStep[] steps)
        {
            var indexes = Enumerable.Range(0, steps.Length);
            var written = FindWritten(steps);
            return level switch
            {
                ReadCommitted => indexes.All(index => states.Exists(state =>
                    Fits(state, steps, index) && IsCurrent(state, FindWritten(steps[..index]).Intersect([steps[index].Key])))),
                SnapshotIsolation => states.Exists(state => IsCurrent(state, written) && indexes.All(index => Fits(state, steps, index))),
                _ => indexes.All(index => Fits(states[^1], steps, index)),
            };
        }

        bool IsCurrent(Lists state, IEnumerable<string> keys) => keys.All(key => state[key].Count == states[^1][key].Count);

        static IEnumerable<string> FindWritten(ListAppendStep[] steps) =>
            steps.Where(step => step.Appended is not null).Select(step => step.Key);

        static bool Fits(Lists state, ListAppendStep[] steps, int index) =>
            steps[index].Values is not { } values || values.SequenceEqual(Apply(state, steps[..index])[steps[index].Key]);
    }

    private sealed class Running(int length)
    {
        public int Length => length;

        public List<ListAppendStep> Steps { get; } = [];

        public int? Start { get; set; }

        public Lists? Snapshot { get; set; }
    }
}
