namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>An operation without its values.</summary>
internal readonly record struct OperationRecord(string Kind, OperationOutcome Outcome, TimeSpan Start, TimeSpan End, string? Error);

/// <summary>Knows when each kind of operation has last succeeded. Reads alone are no progress, nor are writes that nobody reads.</summary>
/// <param name="kinds">The kinds that are known in advance.</param>
internal sealed class WorkloadProgress(IEnumerable<string> kinds)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (TimeSpan? LastSuccess, string? LastError)> _kinds =
        kinds.ToDictionary(kind => kind, _ => default((TimeSpan?, string?)), StringComparer.Ordinal);

    private (TimeSpan Since, TaskCompletionSource Source)? _waiter;

    public void Report(OperationRecord operation)
    {
        lock (_lock)
        {
            var (lastSuccess, _) = _kinds.GetValueOrDefault(operation.Kind);
            var isLater = operation.Outcome == OperationOutcome.Succeeded && !(lastSuccess > operation.Start);
            _kinds[operation.Kind] = (isLater ? operation.Start : lastSuccess, operation.Error);
            ReleaseWaiter();
        }
    }

    /// <summary>Completes when an operation of each kind has succeeded that began after a time. For one caller at a time.</summary>
    public Task WaitAsync(TimeSpan since)
    {
        var source = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiter = (since, source);
            ReleaseWaiter();
        }

        return source.Task;
    }

    /// <summary>Returns for example <c>no write has succeeded (last error: ...)</c>.</summary>
    public string DescribeMissing(TimeSpan since)
    {
        lock (_lock)
        {
            var missing = _kinds.Where(kind => !(kind.Value.LastSuccess >= since))
                .Select(kind => $"no {kind.Key} has succeeded{(kind.Value.LastError is { } error ? $" (last error: {error})" : "")}");
            return string.Join(", and ", missing.DefaultIfEmpty("no operation has ended"));
        }
    }

    private void ReleaseWaiter()
    {
        if (_waiter is var (since, source) && _kinds.Count > 0 && _kinds.Values.All(kind => kind.LastSuccess >= since))
        {
            _waiter = null;
            source.SetResult();
        }
    }
}
