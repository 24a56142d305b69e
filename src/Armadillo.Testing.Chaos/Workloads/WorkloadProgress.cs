using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>An operation without its values.</summary>
internal readonly record struct OperationRecord(
    int Client, string Kind, OperationOutcome Outcome, TimeSpan Start, TimeSpan End, string? Error);

/// <summary>
/// Knows when each kind of operation and each client has last succeeded. Reads alone are no progress, nor are writes that nobody reads.
/// </summary>
/// <param name="requiredKinds">
/// The kinds that clients make all the time. Others may be rare, and count only while one is unsuccessful.
/// </param>
/// <param name="requiredClients">How many clients must succeed: all of them, or zero.</param>
internal sealed class WorkloadProgress(IReadOnlyList<string> requiredKinds, int requiredClients)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Tally> _kinds = requiredKinds.ToDictionary(kind => kind, _ => new Tally(), StringComparer.Ordinal);
    private readonly Dictionary<int, Tally> _clients =
        Enumerable.Range(0, requiredClients).ToDictionary(client => client, _ => new Tally());

    private (TimeSpan Since, TaskCompletionSource Source)? _waiter;

    public void Begin(string kind)
    {
        lock (_lock)
        {
            GetTally(_kinds, kind).InProgress++;
        }
    }

    public void End(OperationRecord operation)
    {
        lock (_lock)
        {
            _kinds[operation.Kind].InProgress--;
            _kinds[operation.Kind].Add(operation);
            GetTally(_clients, operation.Client).Add(operation);
            ReleaseWaiter();
        }
    }

    /// <summary>Completes when operations that began after a time have succeeded. For one caller at a time.</summary>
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
            var kinds = FindStuckKinds(since).Select(kind => $"no {kind.Key} has succeeded{kind.Value.DescribeError()}").ToList();
            if (kinds.Count > 0)
            {
                return string.Join(", and ", kinds);
            }

            var clients = FindStuckClients(since).OrderBy(client => client.Key).ToList();
            if (clients.Count == 0)
            {
                return "no operation has ended";
            }

            return $"no operation of {ValueText.Clients(clients.Select(client => client.Key))} has succeeded"
                + $"{clients[0].Value.DescribeError()}. "
                + "If a client may stay with a server that refuses it, set EveryClientMustRecover to false";
        }
    }

    private static Tally GetTally<TKey>(Dictionary<TKey, Tally> tallies, TKey key)
        where TKey : notnull => tallies.TryGetValue(key, out var tally) ? tally : tallies[key] = new();

    private IEnumerable<KeyValuePair<string, Tally>> FindStuckKinds(TimeSpan since) => _kinds.Where(kind =>
        !(kind.Value.LastSuccess >= since)
        && (kind.Value.InProgress > 0 || kind.Value.LastError is not null || requiredKinds.Contains(kind.Key)));

    private IEnumerable<KeyValuePair<int, Tally>> FindStuckClients(TimeSpan since) =>
        _clients.Where(client => client.Key < requiredClients && !(client.Value.LastSuccess >= since));

    private void ReleaseWaiter()
    {
        if (_waiter is var (since, source) && _kinds.Values.Any(kind => kind.LastSuccess >= since)
            && !FindStuckKinds(since).Any() && !FindStuckClients(since).Any())
        {
            _waiter = null;
            source.SetResult();
        }
    }

    private sealed class Tally
    {
        public int InProgress { get; set; }

        /// <summary>The latest start of an operation that has succeeded.</summary>
        public TimeSpan? LastSuccess { get; private set; }

        /// <summary>Null when the operation that ended last has succeeded.</summary>
        public string? LastError { get; private set; }

        public void Add(OperationRecord operation)
        {
            var isLater = operation.Outcome == OperationOutcome.Succeeded && !(LastSuccess > operation.Start);
            (LastSuccess, LastError) = (isLater ? operation.Start : LastSuccess, operation.Error);
        }

        public string DescribeError() => LastError switch
        {
            null => "",
            OperationCaller.TimeoutError => " (last error: timeout; raise OperationTimeout if it only needs more time)",
            _ => $" (last error: {LastError})",
        };
    }
}
