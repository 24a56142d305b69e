using Armadillo.Testing.Chaos.Histories;
using TransactionOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.ListAppendStep[], Armadillo.Testing.Chaos.ListAppendStep[]>;

namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>Traces the values of reads to their appends, recovers the order of each list, and finds anomalies without a cycle.</summary>
internal sealed class ReadAnalysis
{
    private readonly TransactionOperation[] _history;
    private readonly bool _allowsDirtyReads;
    private readonly Dictionary<string, ListVersions> _lists = new(StringComparer.Ordinal);
    private readonly Dictionary<IsolationAnomaly, Finding> _findings = [];
    private readonly List<AppendedValue> _buffer = [];

    /// <param name="history">The transactions.</param>
    /// <param name="allowsDirtyReads">Whether a value may be visible although its transaction is rolled back later.</param>
    /// <param name="cancellationToken">Cancels the analysis.</param>
    /// <exception cref="ArgumentException">The history is not one of list-append transactions.</exception>
    public ReadAnalysis(TransactionOperation[] history, bool allowsDirtyReads, CancellationToken cancellationToken)
    {
        (_history, _allowsDirtyReads) = (history, allowsDirtyReads);
        IsCommitted = Array.ConvertAll(history, transaction => transaction.Outcome == OperationOutcome.Succeeded);
        for (var index = 0; index < history.Length; index++)
        {
            if (FindFlaw(history[index]) is { } flaw)
            {
                throw new ArgumentException($"The transaction at index {index} {flaw}.", nameof(history));
            }

            if (!TryAddAppends(index))
            {
                throw new ArgumentException(
                    $"The transaction at index {index} appends a value that is not unique for its key.", nameof(history));
            }
        }

        for (var index = 0; index < history.Length; index++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            AddReads(index);
        }

        foreach (var list in _lists.Values)
        {
            FindOrder(list);
            FindLostUpdate(list);
        }
    }

    /// <summary>Whether each transaction has succeeded, or has an unknown outcome and was seen by one that has.</summary>
    public bool[] IsCommitted { get; }

    public int ReadCount { get; private set; }

    public IEnumerable<ListVersions> Lists => _lists.Values;

    /// <summary>The first example of each anomaly.</summary>
    public IEnumerable<Finding> Findings => _findings.Values;

    private static string? FindFlaw(TransactionOperation transaction)
    {
        if (transaction.Input is null || Array.Exists(transaction.Input, step => step.Key is null))
        {
            return "lacks its steps or a key";
        }

        if (transaction.Outcome != OperationOutcome.Succeeded)
        {
            return null;
        }

        if (transaction.End < transaction.Start)
        {
            return "ends before it starts";
        }

        var (input, output) = (transaction.Input, transaction.Output);
        if (output?.Length != input.Length)
        {
            return "has not the same number of steps in its input and its output";
        }

        for (var step = 0; step < input.Length; step++)
        {
            if (input[step].Key != output[step].Key || input[step].Appended != output[step].Appended)
            {
                return "has other steps in its output than in its input";
            }

            if (output[step] is { Appended: null, Values: null })
            {
                return "has a read without values in its output";
            }
        }

        return null;
    }

    private static string Show(IReadOnlyList<int> values) => ValueText.Format(values);

    private static string Show(int value) => ValueText.Format(value);

    private ListVersions GetList(string key)
    {
        if (!_lists.TryGetValue(key, out var list))
        {
            _lists.Add(key, list = new ListVersions(key));
        }

        return list;
    }

    /// <summary>Returns the latest append to a list among the first steps of a transaction.</summary>
    private AppendedValue? FindOwnAppend(int transaction, int stepCount, ListVersions list)
    {
        var steps = _history[transaction].Input;
        for (var step = stepCount - 1; step >= 0; step--)
        {
            if (steps[step].Appended is { } value && steps[step].Key == list.Key)
            {
                return list.Appends[value];
            }
        }

        return null;
    }

    private bool TryAddAppends(int transaction)
    {
        var steps = _history[transaction].Input;
        for (var step = 0; step < steps.Length; step++)
        {
            if (steps[step].Appended is { } value)
            {
                var list = GetList(steps[step].Key);
                var append = new AppendedValue(transaction, value, FindOwnAppend(transaction, step, list));
                append.Previous?.Next = append;
                if (!list.Appends.TryAdd(value, append))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private void AddReads(int transaction)
    {
        if (_history[transaction].Outcome != OperationOutcome.Succeeded)
        {
            return;
        }

        var steps = _history[transaction].Output;
        for (var step = 0; step < steps.Length; step++)
        {
            if (steps[step] is { Appended: null, Values: { } values })
            {
                var list = GetList(steps[step].Key);
                AddRead(transaction, list, values, FindOwnAppend(transaction, step, list));
            }
        }
    }

    private void AddRead(int transaction, ListVersions list, IReadOnlyList<int> values, AppendedValue? own)
    {
        var othersCount = values.Count;
        for (var append = own; append is not null; append = append.Previous)
        {
            if (othersCount == 0 || values[--othersCount] != append.Value)
            {
                Report(IsolationAnomaly.InternalInconsistency, [transaction], $"T1 appended {Show(append.Value)} to {list.Key}, and then "
                    + $"read {Show(values)}, which does not end with its own appends.");
                return;
            }
        }

        ReadCount++;
        _buffer.Clear();
        for (var index = 0; index < values.Count; index++)
        {
            if (Trace(transaction, list, values, index, isOwn: index >= othersCount) is { } append)
            {
                _buffer.Add(append);
            }
        }

        if (own is null && values.Count > 0 && list.Appends.GetValueOrDefault(values[^1]) is { Next: { } next } last
            && last.Transaction != transaction && IsNew(IsolationAnomaly.G1b))
        {
            Report(IsolationAnomaly.G1b, [last.Transaction, transaction], $"T1 appended {Show(last.Value)} and then {Show(next.Value)} to "
                + $"{list.Key}. T2 read {Show(values)}, which is the state between these appends.");
        }

        var read = new ListRead(transaction, values, [.. _buffer], IsExternal: own is null);
        list.Reads.Add(read);
        if (list.Longest is null || read.Committed.Length > list.Longest.Committed.Length)
        {
            list.Longest = read;
        }
    }

    /// <returns>The append of a value in a read; null if it is not known to be committed.</returns>
    private AppendedValue? Trace(int reader, ListVersions list, IReadOnlyList<int> values, int index, bool isOwn)
    {
        var value = values[index];
        if (!list.Appends.TryGetValue(value, out var append))
        {
            ReportRead(IsolationAnomaly.InventedValue, reader, list, values, $", but nobody appended {Show(value)}.");
            return null;
        }

        if (append.LastRead == ReadCount)
        {
            ReportRead(IsolationAnomaly.DuplicateValue, reader, list, values, $", which has {Show(value)} twice.");
            return null;
        }

        append.LastRead = ReadCount;
        if (append.Transaction == reader && !isOwn)
        {
            ReportRead(IsolationAnomaly.InternalInconsistency, reader, list, values, $" before it appended {Show(value)}.");
            return null;
        }

        var outcome = _history[append.Transaction].Outcome;
        if (outcome == OperationOutcome.Failed && IsNew(IsolationAnomaly.G1a))
        {
            Report(IsolationAnomaly.G1a, [append.Transaction, reader], $"T1 appended {Show(value)} to {list.Key} and failed, but T2 read "
                + $"{Show(values)}, which has that value.");
        }

        // Where dirty reads are forbidden, a transaction that was seen has either committed or caused an anomaly anyway.
        if (outcome == OperationOutcome.Unknown && !_allowsDirtyReads)
        {
            IsCommitted[append.Transaction] = true;
        }

        return IsCommitted[append.Transaction] ? append : null;
    }

    private void FindOrder(ListVersions list)
    {
        if (list.Longest is not { } longest)
        {
            return;
        }

        for (var position = 0; position < longest.Committed.Length; position++)
        {
            var append = longest.Committed[position];
            append.Position = position;
            if (append.Previous is { Position: < 0 } previous && IsNew(IsolationAnomaly.IncompatibleOrder))
            {
                Report(IsolationAnomaly.IncompatibleOrder, [append.Transaction, longest.Transaction], $"T1 appended {Show(previous.Value)} "
                    + $"and then {Show(append.Value)} to {list.Key}. T2 read {Show(longest.Values)}, which lacks that order.");
            }
        }

        foreach (var read in list.Reads)
        {
            var common = 0;
            while (common < read.Committed.Length && read.Committed[common].Position == common)
            {
                common++;
            }

            read.IsCompatible = common == read.Committed.Length;
            if (!read.IsCompatible && IsNew(IsolationAnomaly.IncompatibleOrder))
            {
                var (one, other) = (read.Committed[common], longest.Committed[common]);
                Report(IsolationAnomaly.IncompatibleOrder, [read.Transaction, longest.Transaction], $"T1 read {Show(read.Values)} from "
                    + $"{list.Key}, and T2 read {Show(longest.Values)}. One has {Show(one.Value)} where the other has {Show(other.Value)}, "
                    + "so an append was lost or moved.");
            }
        }
    }

    /// <summary>This needs no order of the two appends, so it is also found where nobody has read them.</summary>
    private void FindLostUpdate(ListVersions list)
    {
        var updaters = new Dictionary<int, int>();
        foreach (var read in list.Reads)
        {
            var isClean = read is { IsExternal: true, IsCompatible: true } && read.Committed.Length == read.Values.Count;
            if (!isClean || FindOwnAppend(read.Transaction, _history[read.Transaction].Input.Length, list) is null)
            {
                continue;
            }

            var length = read.Committed.Length;
            if (!updaters.TryAdd(length, read.Transaction) && updaters[length] != read.Transaction && IsNew(IsolationAnomaly.LostUpdate))
            {
                Report(IsolationAnomaly.LostUpdate, [updaters[length], read.Transaction], $"T1 and T2 both read {Show(read.Values)} from "
                    + $"{list.Key}, and both appended to it. Whichever came second has missed the other's append.");
            }
        }
    }

    private bool IsNew(IsolationAnomaly anomaly) => !_findings.ContainsKey(anomaly);

    private void ReportRead(IsolationAnomaly anomaly, int reader, ListVersions list, IReadOnlyList<int> values, string ending)
    {
        if (IsNew(anomaly))
        {
            Report(anomaly, [reader], $"T1 read {Show(values)} from {list.Key}{ending}");
        }
    }

    private void Report(IsolationAnomaly anomaly, int[] transactions, string text) =>
        _findings.TryAdd(anomaly, new Finding(anomaly, transactions, text));
}
