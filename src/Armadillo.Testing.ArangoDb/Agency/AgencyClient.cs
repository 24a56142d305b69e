using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Changes;

namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>The agency of one topology.</summary>
internal sealed class AgencyClient : IAgency
{
    /// <summary>The parts of the tree with a version counter, by which servers notice changes.</summary>
    private static readonly AgencyPath[] VersionedRoots = [AgencyPath.Plan, AgencyPath.Current, AgencyPath.Target];

    private static readonly AgencyPath LatestIdPath = "arango/Sync/LatestID";

    private readonly AgencyRequests _requests;
    private readonly AgencyWriter _writer;
    private readonly AgencyLeadership _leadership;
    private readonly AgencyWaits _waits;
    private readonly AgencySettings _settings;

    internal AgencyClient(
        Topology topology,
        IReadOnlyList<ArangoServer> agents,
        TemporaryChanges changes,
        TimeSpan timeout,
        TimeProvider time,
        bool isForTests = false)
    {
        _requests = new AgencyRequests(topology, agents, timeout, time) { IsForTests = isForTests };
        _writer = new AgencyWriter(_requests);
        _leadership = new AgencyLeadership(topology, agents);
        _waits = new AgencyWaits(topology, _requests);
        _settings = new AgencySettings(agents, changes);
        Transient = new TransientStore(_requests);
    }

    public IAgencyStore Transient { get; }

    public async Task<JsonNode?> ReadAsync(AgencyPath path, CancellationToken cancellationToken) =>
        (await ReadAsync([path], cancellationToken).ConfigureAwait(false))[0];

    public Task<IReadOnlyList<JsonNode?>> ReadAsync(IReadOnlyList<AgencyPath> paths, CancellationToken cancellationToken) =>
        TransientStore.ReadAsync(_requests, "read", paths, cancellationToken);

    public async Task<bool> WriteAsync(IReadOnlyList<AgencyOperation> operations, IReadOnlyList<AgencyPrecondition>? preconditions, CancellationToken cancellationToken) =>
        (await TransactAsync([new AgencyTransaction(operations, preconditions ?? [])], cancellationToken).ConfigureAwait(false))[0];

    public async Task<AgencyTransactionResult> TransactAsync(
        IReadOnlyList<AgencyOperation> operations, IReadOnlyList<AgencyPrecondition> preconditions, IReadOnlyList<AgencyPath> paths, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(preconditions);
        ArgumentNullException.ThrowIfNull(paths);
        var transaction = new AgencyTransaction(IncrementVersions(operations), preconditions);
        var (isApplied, queryResult) = await _writer.TransactAsync(transaction, TransientStore.ToPathArray(paths), cancellationToken).ConfigureAwait(false);
        return new AgencyTransactionResult(isApplied, queryResult is null ? await ReadAsync(paths, cancellationToken).ConfigureAwait(false) : TransientStore.ExtractValues(paths, queryResult));
    }

    public Task<IReadOnlyList<bool>> TransactAsync(IReadOnlyList<AgencyTransaction> transactions, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(transactions);
        return _writer.WriteAsync(
            [.. transactions.Select(transaction => transaction with { Operations = IncrementVersions(transaction.Operations) })], cancellationToken);
    }

    public async Task<JsonNode?> UpdateAsync(AgencyPath path, Func<JsonNode?, JsonNode?> change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        var current = await ReadAsync(path, cancellationToken).ConfigureAwait(false);
        JsonNode? next = null;
        await _requests.RetryAsync(
            $"compare-and-swap of {path}",
            async _ =>
            {
                next = change(current?.DeepClone());
                var result = await TransactAsync([next is null ? path.Delete() : path.Set(next)], [current is null ? path.IsAbsent() : path.Is(current)], [path], cancellationToken).ConfigureAwait(false);
                current = result.Values[0];
                return result.IsApplied ? AgencyAttempt.Completed : new AgencyAttempt(null, MayHaveBeenApplied: true, $"others were faster, now it is {AgencyValue.Describe(current)}");
            },
            null,
            cancellationToken).ConfigureAwait(false);
        return next;
    }

    public async Task<long> ReserveIdsAsync(int count, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);

        // Some servers take the counter for the last used id, others for the next free one, so neither its old value nor its new one belongs to the range.
        var end = await UpdateAsync(LatestIdPath, latest => (latest?.GetValue<long>() ?? 0) + count + 1, cancellationToken).ConfigureAwait(false);
        return end!.GetValue<long>() - count;
    }

    public async Task<bool> InquireAsync(string writeId, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(writeId);
        return await _writer.SettleAsync(writeId, cancellationToken).ConfigureAwait(false) > 0;
    }

    public IAsyncEnumerable<AgencyChange> WatchAsync(AgencyPath path, CancellationToken cancellationToken) => _waits.WatchAsync([path], cancellationToken);

    public Task<JsonNode?> WaitForAsync(AgencyPath path, Func<JsonNode?, bool> predicate, TimeSpan? timeout, CancellationToken cancellationToken, string condition)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return _waits.WaitForAsync([path], $"{path}: {condition}", value => predicate(value) ? null : "not as wanted", true, timeout, cancellationToken);
    }

    public Task<JsonNode?> WaitForAsync(AgencyPath path, Func<JsonNode?, string?> findProblem, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(findProblem);
        return _waits.WaitForAsync([path], $"{path} is as wanted", findProblem, true, timeout, cancellationToken);
    }

    /// <summary>Waits for the value at one path, or for an array of the values at several. Messages contain only the reason, not the value.</summary>
    internal Task WaitForAsync(IReadOnlyList<AgencyPath> paths, string description, Func<JsonNode?, string?> findProblem, TimeSpan timeout, CancellationToken cancellationToken) =>
        _waits.WaitForAsync(
            paths,
            description,
            value => findProblem(value) is { } problem ? $"{problem} (read from the agency's {string.Join(", ", paths)})" : null,
            includeValue: false,
            timeout,
            cancellationToken);

    public Task<AgentConfig> GetConfigAsync(ArangoServer agent, CancellationToken cancellationToken) => _leadership.GetConfigAsync(agent, cancellationToken);

    public async Task<ArangoServer> WaitForLeaderAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        _requests.Leader = await _leadership.WaitForLeaderAsync(timeout, cancellationToken).ConfigureAwait(false);

    public Task<AgencyDump> DumpAsync(CancellationToken cancellationToken) => _requests.GetAsync("state?redirectToLeader=true", TimeSpan.Zero, AgencyDump.FromJson, cancellationToken);

    public Task<TemporaryChange> ConfigureAsync(
        TimeSpan? okThreshold, TimeSpan? gracePeriod, TimeSpan? delayAddFollower, TimeSpan? delayFailedFollower, CancellationToken cancellationToken) =>
        _settings.ChangeAsync([("okThreshold", okThreshold), ("gracePeriod", gracePeriod), ("delayAddFollower", delayAddFollower), ("delayFailedFollower", delayFailedFollower)], cancellationToken);

    private static IReadOnlyList<AgencyOperation> IncrementVersions(IReadOnlyList<AgencyOperation> operations)
    {
        ArgumentNullException.ThrowIfNull(operations);
        var changedRoots = VersionedRoots.Where(root => operations.Any(o => o.Path.IsWithin(root)) && !operations.Any(o => o.Path == root || o.Path == root / "Version"));
        return [.. operations, .. changedRoots.Select(root => (root / "Version").Increment())];
    }
}
