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

    /// <summary>The last read, and the latest addition that it has seen. Every addition before that one must be in it.</summary>
    private (int Read, int Mark)? _end;

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken) =>
        await AddAsync(client, cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>
    /// A read counts when it has a value that was added after all others. One that merely lags would seem to have lost them.
    /// </summary>
    public override Task FinishAsync(RetryAsync retryAsync)
    {
        List<int> marks = [];
        return retryAsync("a last read that has a newly added value", async (client, cancellationToken) =>
        {
            marks.AddRange(await AddAsync(client, cancellationToken).ConfigureAwait(false) is { } added ? [added] : []);
            var command = new SetCommand(SetCommand.Read, Value: null);
            if (await CallAsync(client, command, token => ReadAsync(client, token), cancellationToken).ConfigureAwait(false) is { } index)
            {
                var values = GetValues(index);
                _end = marks.FindLastIndex(mark => values.Contains(History[mark].Input.Value!)) is >= 0 and var seen
                    ? (index, marks[seen])
                    : null;
            }

            return _end is not null;
        });
    }

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        if (_end is not var (lastRead, mark))
        {
            return CheckResult.Unknown("The set could not be read at the end.");
        }

        var found = GetValues(lastRead);
        var additions = Enumerable.Range(0, History.Count).Where(index => History[index].Input.Value is not null)
            .ToDictionary(index => History[index].Input.Value!, StringComparer.Ordinal);
        var acknowledged =
            additions.Where(addition => addition.Value <= mark && HasOutcome(addition.Value, OperationOutcome.Succeeded)).ToList();
        var lost = acknowledged.Where(addition => !found.Contains(addition.Key)).OrderBy(addition => addition.Value).ToList();
        var invented = found
            .Where(value => value is null || !additions.TryGetValue(value, out var index) || HasOutcome(index, OperationOutcome.Failed))
            .ToList();
        string?[] problems =
        [
            lost.Count == 0 ? null : $"The set has lost {ValueText.Count(lost.Count, "acknowledged value")} of "
                + $"{acknowledged.Count.ToString("N0", CultureInfo.InvariantCulture)}: {ValueText.Format(lost.Select(add => add.Key))}.",
            invented.Count == 0 ? null : $"The set has {ValueText.Count(invented.Count, "value")} that nobody added, "
                + $"or whose addition failed: {ValueText.Format(invented)}.",
        ];
        var evidence = lost.Select(addition => addition.Value).Take(1)
            .Concat(invented.Where(value => value is not null && additions.ContainsKey(value)).Select(value => additions[value]).Take(1));
        return lost.Count + invented.Count == 0
            ? CheckResult.Valid($"The set has all of its {ValueText.Count(acknowledged.Count, "acknowledged value")}, and no invented one.")
            : CheckResult.Violated(string.Join(' ', problems.OfType<string>()), History, [.. evidence.Order(), lastRead]);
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
