using Armadillo.Testing.Callbacks;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>What is known about the connections that an action has not returned to their pool.</summary>
/// <param name="Count">The number of leaks that are proven.</param>
/// <param name="Doubt">Why there may be others; null if there are none.</param>
internal sealed record ConnectionLeaks(long Count, Doubt? Doubt = null)
{
    public static ConnectionLeaks None { get; } = new(0);

    /// <summary>Whether the doubt is about a connection that other work may be using, and may return soon.</summary>
    public bool MayPass { get; init; }

    /// <summary>Whether the doubt is about a connection without a counter, which its client may have just closed.</summary>
    public bool MayBeClosing { get; init; }

    /// <param name="cause">Completes a sentence after "because".</param>
    /// <param name="remedy">A sentence; empty for none.</param>
    public static ConnectionLeaks Unknown(string cause, string remedy = "") => new(0, new Doubt(
        $"{nameof(RequestRecording.AssertNothingLeftOpen)} cannot check for leaked connections, because {cause}.",
        $"{remedy} To check transactions alone, call {nameof(RequestRecording.AssertNoTransactionLeftOpen)}().".TrimStart()));
}

/// <summary>Compares the counters of the drivers before and after one action with the connections on the links.</summary>
/// <remarks>The counters do not say who holds a connection, and taking one from a pool or returning it sends nothing.</remarks>
internal sealed class ConnectionLeakCheck : IDisposable
{
    private readonly TopologyLinks _links;
    private readonly RecordingScope _scope;
    private readonly RecordingObserver _observer;
    private readonly PooledConnections _pools;
    private readonly HashSet<string> _settledNames = [];
    private HashSet<ConnectionTap> _earlierConnections = [];

    /// <summary>The request or transaction of each connection that was busy with it in all samples before the action.</summary>
    private Dictionary<ConnectionTap, object>? _earlierWork;

    /// <summary>The least usage before the action.</summary>
    private PoolUsage? _initial;

    /// <summary>Whether the recorded pools have had no more connections in use than before, at some moment after the action.</summary>
    private bool _hasRecordedSettled;

    /// <param name="links">The links.</param>
    /// <param name="scope">What is recorded.</param>
    /// <param name="observer">Knows who has used a connection.</param>
    /// <param name="isCounted">Returns whether the connections that the calling code takes and returns count.</param>
    public ConnectionLeakCheck(TopologyLinks links, RecordingScope scope, RecordingObserver observer, Func<bool> isCounted)
    {
        (_links, _scope, _observer) = (links, scope, observer);
        _pools = new PooledConnections(scope, isCounted);
        _pools.Start();
    }

    /// <summary>Waits until workers have returned what they hold only for the moment, which would later cancel out a leak.</summary>
    public async Task WaitForWorkersAsync()
    {
        var lasting = _links.LastingPoolUsage;
        await WorkerWaits.WhileAsync(() => _links.Invoke(Sample).Exceeds(lasting ?? default) || _earlierWork?.Count > 0)
            .ConfigureAwait(false);
        if (_initial?.Totals is { } least)
        {
            _links.LastingPoolUsage = least.Min(_links.LastingPoolUsage ?? least);
        }
    }

    public void Start() => _links.Invoke(() =>
    {
        _earlierConnections = [.. _links.Taps.Where(_observer.Covers)];
        return Sample();
    });

    /// <summary>Reads the counters after the action. A later call can only find less.</summary>
    public ConnectionLeaks Check() => _links.Invoke(() => Decide(_links.Taps.FindAll(_observer.Covers))) ?? ConnectionLeaks.None;

    /// <summary>Returns whether a pool's connection is busy with other work than the action's, which will return it.</summary>
    public bool HasBusyWorker() =>
        _links.Invoke(() => ListPooled().Any(open => GetWork(open) is not null && !_observer.Users.IsLastOfAction(open)));

    public void Dispose() => _pools.Dispose();

    private static object? GetWork(ConnectionTap connection) => (object?)connection.Observation.Transaction ?? connection.Pending;

    private static ConnectionLeaks DescribeUse(string pool, string remedy)
    {
        var unknown = ConnectionLeaks.Unknown($"a connection was not returned to {pool}", $"If the action does not leak it, {remedy}.");
        return unknown with { MayPass = true };
    }

    /// <returns>The fewest connections that were in use so far.</returns>
    private LastingPoolUsage Sample()
    {
        var work = ListPooled().Where(open => GetWork(open) is not null).Select(open => KeyValuePair.Create(open, GetWork(open)!));
        _earlierWork = (_earlierWork?.Intersect(work) ?? work).ToDictionary();
        _initial = _pools.Read()?.Min(_initial) ?? _initial;
        return _initial?.Totals ?? default;
    }

    private ConnectionLeaks Decide(List<ConnectionTap> open)
    {
        if (_initial is not { } initial || _pools.Read() is not { } now)
        {
            return ConnectionLeaks.Unknown("the counters of the driver could not be read");
        }

        // Behind a connection pooler, the recording does not see the requests of a worker.
        var mayHaveWorker = _observer.Users.HasSeenWorker || (_scope.HasApplication && _pools.HasPoolerInFront);
        if (!mayHaveWorker && !_hasRecordedSettled && now.Recorded > initial.Recorded)
        {
            return new ConnectionLeaks(now.Recorded - initial.Recorded);
        }

        // A connection that a worker was using at the start hides a leak once it is returned.
        var returnedCount = mayHaveWorker ? _earlierWork!.Count(earlier => GetWork(earlier.Key) != earlier.Value) : 0;
        _hasRecordedSettled |= now.Recorded <= Math.Max(0, initial.Recorded - returnedCount);
        _settledNames.UnionWith(now.Named.Where(pool => pool.Value <= GetLimit(pool.Key)).Select(pool => pool.Key));
        if (!_hasRecordedSettled)
        {
            return DescribeUse("its pool, and a background worker may hold it", "turn the worker off for this test");
        }

        if (open.Count > 0 && now.Named.Keys.Except(_settledNames).FirstOrDefault() is { } unsettled)
        {
            var pool = _pools.HasRecordedCommand(unsettled) == true
                ? $"the pool '{unsettled}', and workers or parallel tests may use a pool of that name too"
                : "a pool whose name does not show its server";
            return DescribeUse(pool, "leave out the name of the data source in tests");
        }

        return open.Where(_observer.Users.MayBeOfAction).Select(ExplainMissingCounter).OfType<ConnectionLeaks>().FirstOrDefault()
            ?? ConnectionLeaks.None;

        // The pools of parallel tests can have the same name, so their use at the start proves nothing.
        long GetLimit(string name) => _pools.HasRecordedCommand(name) switch
        {
            true => _scope.HasOneUser() ? Math.Max(0, initial.Named.GetValueOrDefault(name) - returnedCount) : 0,
            false => long.MaxValue,
            null => initial.Named.GetValueOrDefault(name),
        };
    }

    /// <summary>Returns the recorded connections that may belong to a pool with a counter.</summary>
    private IEnumerable<ConnectionTap> ListPooled() => _links.Taps.Where(connection =>
        _observer.Covers(connection) && connection.Target is { IsForTests: true, Protocol.Tracing.ConnectionCounters.Count: > 0 });

    /// <returns>Null if the counters cover the connection, or if its product has no pools to check.</returns>
    private ConnectionLeaks? ExplainMissingCounter(ConnectionTap connection)
    {
        var target = connection.Target;
        var isOfServer = connection.Caller is { IsInstance: true } caller && _scope.Servers.Contains(caller.Name);
        if (target.Protocol?.Tracing is not { ConnectionCounters.Count: > 0 } driver || isOfServer)
        {
            return null;
        }

        if (!target.IsForTests)
        {
            // Only Linux shows the caller, which may be a connection pooler.
            var isOfApplication = _scope.HasApplicationInstance || !_scope.ServersWithPeers.Contains(target.Server);
            return isOfApplication ? ConnectionLeaks.Unknown($"the pool for {target.Server} is in another process") : null;
        }

        // A driver that reports only changes says nothing about a connection that the test has opened earlier.
        var isEarlier = _earlierConnections.Contains(connection) && _observer.Users.IsTraced(connection);
        var mayHaveOtherDriver = driver.OtherSourceNames.Count > 0 && _observer.Users.HasOnlyUntracedCommands(connection);
        if ((isEarlier && _pools.HasCounter(driver)) || (_pools.HasReported(driver) && !mayHaveOtherDriver))
        {
            return null;
        }

        var cause = $"no counter is known to cover an open connection to {target.Server}";
        return ConnectionLeaks.Unknown(cause, $"Close it, or use {driver.SourceName} with pooling.") with { MayBeClosing = true };
    }
}
