using Armadillo.Testing.Callbacks;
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
internal sealed class ConnectionLeakCheck(TopologyLinks links, RecordingScope scope, RecordingObserver observer) : IDisposable
{
    private readonly PooledConnections _pools = new(scope);
    private readonly HashSet<string> _settledNames = [];
    private HashSet<ConnectionTap> _earlierConnections = [];

    /// <summary>The request or transaction of each connection that was busy before the action.</summary>
    private Dictionary<ConnectionTap, object> _earlierWork = [];
    private PoolUsage? _initial;

    /// <summary>Whether the recorded pools have had no more connections in use than before, at some moment after the action.</summary>
    private bool _hasRecordedSettled;

    public void Start()
    {
        _pools.Start();
        _initial = links.Invoke(() =>
        {
            _earlierConnections = [.. links.Taps.Where(observer.Covers)];
            _earlierWork = ListPooled().Where(open => GetWork(open) is not null).ToDictionary(open => open, open => GetWork(open)!);
            return _pools.Read();
        });
    }

    /// <summary>Reads the counters after the action. A later call can only find less.</summary>
    public ConnectionLeaks Check() => links.Invoke(() => Decide(links.Taps.FindAll(observer.Covers))) ?? ConnectionLeaks.None;

    /// <summary>Returns whether a server is working on a request of a pool's connection.</summary>
    public bool HasPendingRequest() => links.Invoke(() => ListPooled().Any(connection => connection.Pending is not null));

    /// <summary>Returns whether a pool's connection is busy with other work than the action's, which will return it.</summary>
    public bool HasBusyWorker() =>
        links.Invoke(() => ListPooled().Any(connection => GetWork(connection) is not null && !observer.Users.IsLastOfAction(connection)));

    public void Dispose() => _pools.Dispose();

    private static object? GetWork(ConnectionTap connection) => (object?)connection.Observation.Transaction ?? connection.Pending;

    private static ConnectionLeaks DescribeUse(string pool, string remedy)
    {
        var unknown = ConnectionLeaks.Unknown($"a connection was not returned to {pool}", $"If the action does not leak it, {remedy}.");
        return unknown with { MayPass = true };
    }

    private ConnectionLeaks Decide(List<ConnectionTap> open)
    {
        if (_initial is not { } initial || _pools.Read() is not { } now)
        {
            return ConnectionLeaks.Unknown("the counters of the driver could not be read");
        }

        // Behind a connection pooler, the recording does not see the requests of a worker.
        var mayHaveWorker = observer.Users.HasSeenWorker || (scope.HasApplication && _pools.HasPoolerInFront);
        if (!mayHaveWorker && !_hasRecordedSettled && now.Recorded > initial.Recorded)
        {
            return new ConnectionLeaks(now.Recorded - initial.Recorded);
        }

        // A connection that a worker was using at the start hides a leak once it is returned.
        var returnedCount = mayHaveWorker ? _earlierWork.Count(earlier => GetWork(earlier.Key) != earlier.Value) : 0;
        _hasRecordedSettled |= now.Recorded <= Math.Max(0, initial.Recorded - returnedCount);
        _settledNames.UnionWith(now.Named.Where(pool => pool.Value <= GetLimit(pool.Key)).Select(pool => pool.Key));
        if (!_hasRecordedSettled)
        {
            return DescribeUse("its pool, and a background worker may hold it", "turn the worker off for this test");
        }

        if (open.Count > 0 && now.Named.Keys.Except(_settledNames).Any())
        {
            return DescribeUse("a pool whose name does not show its server", "leave out the name of the data source in tests");
        }

        return open.Where(observer.Users.MayBeOfAction).Select(ExplainMissingCounter).OfType<ConnectionLeaks>().FirstOrDefault()
            ?? ConnectionLeaks.None;

        // The pools of parallel tests can have the same name, so their use at the start proves nothing.
        long GetLimit(string name) => _pools.HasRecordedCommand(name) switch
        {
            true => scope.HasOneUser() ? Math.Max(0, initial.Named.GetValueOrDefault(name) - returnedCount) : 0,
            false => long.MaxValue,
            null => initial.Named.GetValueOrDefault(name),
        };
    }

    /// <summary>Returns the recorded connections that may belong to a pool with a counter.</summary>
    private IEnumerable<ConnectionTap> ListPooled() => links.Taps.Where(connection =>
        observer.Covers(connection) && connection.Target is { IsForTests: true, Protocol.Tracing.ConnectionCounters.Count: > 0 });

    /// <returns>Null if the counters cover the connection, or if its product has no pools to check.</returns>
    private ConnectionLeaks? ExplainMissingCounter(ConnectionTap connection)
    {
        var target = connection.Target;
        var isOfServer = connection.Caller is { IsInstance: true } caller && scope.Servers.Contains(caller.Name);
        if (target.Protocol?.Tracing is not { ConnectionCounters.Count: > 0 } driver || isOfServer)
        {
            return null;
        }

        if (!target.IsForTests)
        {
            // Only Linux shows the caller, which may be a connection pooler.
            var isOfApplication = scope.HasApplicationInstance || !scope.ServersWithPeers.Contains(target.Server);
            return isOfApplication ? ConnectionLeaks.Unknown($"the pool for {target.Server} is in another process") : null;
        }

        // A driver that reports only changes says nothing about a connection that the test has opened earlier.
        var isEarlier = _earlierConnections.Contains(connection) && observer.Users.IsTraced(connection);
        var mayHaveOtherDriver = driver.OtherSourceNames.Count > 0 && observer.Users.HasOnlyUntracedCommands(connection);
        if ((isEarlier && _pools.HasCounter(driver)) || (_pools.HasReported(driver) && !mayHaveOtherDriver))
        {
            return null;
        }

        var cause = $"no counter is known to cover an open connection to {target.Server}";
        return ConnectionLeaks.Unknown(cause, $"Close it, or use {driver.SourceName} with pooling.") with { MayBeClosing = true };
    }
}
