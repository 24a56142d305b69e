using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Set"/>. The output of a read is an array of its values.</summary>
internal sealed class SetRun(
    WorkloadContext context,
    Func<ChaosClient, string, string, CancellationToken, Task> add,
    Func<ChaosClient, string, CancellationToken, Task<IEnumerable<string>>> read)
    : WorkloadRun<SetCommand, object>(context, [SetCommand.Add], static command => command.Action)
{
    private long _valueCount;

    /// <summary>The last read. If it is up to date, also the first addition at the end; all before that must be in it.</summary>
    private (int Read, int? Mark)? _end;

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken) =>
        await AddAsync(client, cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>
    /// A read counts when it has a value that was added after all others, because one that merely lags would seem to have lost them. With
    /// several writable servers that proves too little, so missing values get some more time.
    /// </summary>
    public override Task FinishAsync(RetryAsync retryAsync)
    {
        List<int> marks = [];
        TimeSpan? firstCounted = null;
        return retryAsync("a last read that has a newly added value", async (client, cancellationToken) =>
        {
            marks.AddRange(await AddAsync(client, cancellationToken).ConfigureAwait(false) is { } added ? [added] : []);
            var command = new SetCommand(SetCommand.Read, Value: null);
            if (await CallAsync(client, command, token => ReadAsync(client, token), cancellationToken).ConfigureAwait(false) is { } index)
            {
                var values = GetValues(index);
                var isCounted = marks.Exists(mark => values.Contains(History[mark].Input.Value!));
                _end = isCounted ? (index, marks[0]) : firstCounted is null ? (index, null) : _end;
                firstCounted ??= isCounted ? Elapsed : null;
            }

            return firstCounted is not null && (FindLost().Count == 0 || Elapsed - firstCounted >= Context.SettleTimeout);
        });
    }

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        if (_end is not var (lastRead, mark))
        {
            return CheckResult.Unknown("The set could not be read at the end.");
        }

        var additions = Enumerable.Range(0, History.Count).Where(index => History[index].Input.Value is not null)
            .ToDictionary(index => History[index].Input.Value!, StringComparer.Ordinal);
        var (lost, acknowledged) = (FindLost(), FindAcknowledged().Count());
        var invented = GetValues(lastRead)
            .Where(value => value is null || !additions.TryGetValue(value, out var index) || HasOutcome(index, OperationOutcome.Failed))
            .ToList();
        string?[] problems =
        [
            lost.Count == 0 ? null : $"The set has lost {ValueText.Count(lost.Count, "acknowledged value")} of "
                + $"{acknowledged.ToString("N0", CultureInfo.InvariantCulture)}: "
                + $"{ValueText.Format(lost.Select(add => History[add].Input.Value))}.",
            invented.Count == 0 ? null : $"The set has {ValueText.Count(invented.Count, "value")} that nobody added, "
                + $"or whose addition failed: {ValueText.Format(invented)}.",
        ];
        var evidence = lost.Take(1)
            .Concat(invented.Where(value => value is not null && additions.ContainsKey(value)).Select(value => additions[value]).Take(1));
        return lost.Count + invented.Count > 0
            ? CheckResult.Violated(string.Join(' ', problems.OfType<string>()), History, [.. evidence.Order(), lastRead])
            : mark is null ? CheckResult.Unknown("No read at the end was up to date.")
            : CheckResult.Valid($"The set has all of its {ValueText.Count(acknowledged, "acknowledged value")}, and no invented one.");
    }

    private IEnumerable<int> FindAcknowledged() =>
        Enumerable.Range(0, _end?.Mark ?? 0)
            .Where(index => History[index] is { Input.Value: not null, Outcome: OperationOutcome.Succeeded });

    private List<int> FindLost()
    {
        var found = GetValues(_end!.Value.Read);
        return [.. FindAcknowledged().Where(index => !found.Contains(History[index].Input.Value!))];
    }

    private bool HasOutcome(int index, OperationOutcome outcome) => History[index].Outcome == outcome;

    private HashSet<string> GetValues(int readIndex) => [.. (string[])History[readIndex].Output];

    private Task<int?> AddAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var value = Interlocked.Increment(ref _valueCount).ToString(CultureInfo.InvariantCulture);
        return CallAsync(client, new SetCommand(SetCommand.Add, value), InvokeAsync, cancellationToken);

        async Task<object> InvokeAsync(CancellationToken token)
        {
            await add(client, Context.RunId, value, token).ConfigureAwait(false);
            return Acknowledgement.Instance;
        }
    }

    private async Task<object> ReadAsync(ChaosClient client, CancellationToken cancellationToken) =>
        (await read(client, Context.RunId, cancellationToken).ConfigureAwait(false)).ToArray();
}

/// <summary>The input of an operation on a set.</summary>
internal readonly record struct SetCommand(string Action, string? Value)
{
    public const string Add = "add";
    public const string Read = "read";

    public override string ToString() => Value is null ? Action : $"{Action} {ValueText.Format(Value)}";
}
