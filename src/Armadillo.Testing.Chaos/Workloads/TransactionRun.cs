using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Transactions"/>.</summary>
internal sealed class TransactionRun(
    WorkloadContext context,
    IsolationGuarantee isolation,
    Func<ChaosClient, ListAppendTransaction, CancellationToken, Task> execute,
    int keyCount)
    : WorkloadRun<ListAppendStep[], ListAppendStep[]>(context, [Writing, ReadOnly], GetKind)
{
    private const string Writing = "transaction with an append";
    private const string ReadOnly = "read-only transaction";
    private const int MaxSteps = 4;

    /// <summary>Every read returns the whole list, so long lists would make the history grow quadratically.</summary>
    private const int MaxAppendsPerKey = 32;

    private readonly Lock _lock = new();
    private readonly List<string> _keys = [];
    private readonly Dictionary<int, (string Key, int AppendCount)> _current = [];

    /// <summary>The acknowledged appends that a last read still lacked after the time that they had to appear.</summary>
    private readonly List<(int Transaction, ListAppendStep Append, int Read)> _lost = [];

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var steps = Choose(client.Random);
        var index = await CallAsync(client, steps, token => InvokeAsync(client, steps, token), cancellationToken).ConfigureAwait(false);
        return index is not null;
    }

    /// <summary>Also looks for lost appends, which most isolation levels would explain by putting the last reads first.</summary>
    public override Task FinishAsync(FinalPhase phase)
    {
        var acknowledged = (
            from index in Enumerable.Range(0, History.Count)
            where History[index].Outcome == OperationOutcome.Succeeded
            from step in History[index].Input
            where step.Appended is not null
            select (Transaction: index, Append: step)).ToLookup(entry => entry.Append.Key, StringComparer.Ordinal);
        var firstMisses = new TimeSpan?[phase.Clients.Count];
        return phase.ReadWithEveryClientAsync([.. _keys.Chunk(MaxSteps)], async (reader, keys) =>
        {
            var steps = Array.ConvertAll(keys, key => ListAppendStep.Read(key));
            if (await ReadLastAsync(phase, reader, steps, token => InvokeAsync(reader.Client, steps, token)).ConfigureAwait(false)
                is not { } index)
            {
                return false;
            }

            var missing = History[index].Output
                .SelectMany(read => acknowledged[read.Key].Where(entry => !read.Values!.Contains(entry.Append.Appended!.Value))).ToList();
            if (missing.Count > 0)
            {
                var firstMiss = firstMisses[reader.Client.Number] ??= History[index].Start;
                if (History[index].Start - firstMiss < Context.SettleTimeout)
                {
                    return false;
                }
            }

            lock (_lock)
            {
                _lost.AddRange(missing.Select(entry => (entry.Transaction, entry.Append, index)));
            }

            return true;
        });
    }

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        var result = ListAppendChecker.Check(History, isolation, limits, cancellationToken);
        if (_lost.Count == 0)
        {
            return result;
        }

        var (transaction, append, read) = _lost.MinBy(entry => entry.Transaction);
        var count = ValueText.Count(_lost.DistinctBy(entry => entry.Append).Count(), "acknowledged append");
        var summary = $"The lists have lost {count}. For example, a last read of {append.Key} lacks {ValueText.Format(append.Appended)}.";
        var violation = result.Verdict == Verdict.Violated
            ? CheckResult.Violated($"{summary} {result.Summary}", History, [.. result.Evidence.Union([transaction, read])])
            : CheckResult.Violated(summary, History, [transaction, read]);
        return violation.WithAffected(_lost.Select(entry => entry.Transaction).Distinct());
    }

    private static string GetKind(ListAppendStep[] steps) => Array.Exists(steps, step => step.Appended is not null) ? Writing : ReadOnly;

    private ListAppendStep[] Choose(Random random)
    {
        var steps = new ListAppendStep[random.Next(1, MaxSteps + 1)];
        lock (_lock)
        {
            for (var index = 0; index < steps.Length; index++)
            {
                var slot = random.Next(keyCount);
                if (!_current.TryGetValue(slot, out var list) || list.AppendCount == MaxAppendsPerKey)
                {
                    list = (string.Create(CultureInfo.InvariantCulture, $"{Context.RunId}_{_keys.Count + 1}"), 0);
                    _keys.Add(list.Key);
                }

                steps[index] = random.Next(2) == 0 ? ListAppendStep.Read(list.Key) : ListAppendStep.Append(list.Key, ++list.AppendCount);
                _current[slot] = list;
            }
        }

        return steps;
    }

    private async Task<ListAppendStep[]> InvokeAsync(ChaosClient client, ListAppendStep[] steps, CancellationToken cancellationToken)
    {
        var transaction = new ListAppendTransaction(steps);
        await execute(client, transaction, cancellationToken).ConfigureAwait(false);
        return transaction.Results ?? throw new InvalidOperationException(
            $"The operation returned before {nameof(transaction.RunAsync)} of its transaction had completed.");
    }
}
