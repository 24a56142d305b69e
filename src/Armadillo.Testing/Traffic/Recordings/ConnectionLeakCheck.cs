using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>What is known about the connections that an action has not returned to their pool.</summary>
/// <param name="Count">The number of leaks that are proven.</param>
/// <param name="Doubt">Why there may be others, and the remedy; null if there are none.</param>
internal sealed record ConnectionLeaks(long Count, string? Doubt = null)
{
    public static ConnectionLeaks None { get; } = new(0);
}

/// <summary>Compares the counters of the drivers before and after one action with the connections on the links.</summary>
internal sealed class ConnectionLeakCheck(TopologyLinks links, RecordingScope scope, RecordingObserver observer) : IDisposable
{
    private readonly PooledConnections _pools = new(scope);
    private HashSet<ConnectionTap> _earlierConnections = [];
    private int _initialBusyCount;
    private PoolUsage? _initial;

    /// <summary>The least usage since the end of the action. A leak lasts, unlike the work of a poller.</summary>
    private PoolUsage? _least;

    /// <summary>Whether more connections are in use than before, and only the action can hold them.</summary>
    public bool HasLeak => !observer.Users.HasSeenWorker && _least?.Recorded > _initial?.Recorded;

    public void Start()
    {
        _pools.Start();
        _initialBusyCount = links.Invoke(() =>
        {
            _initial = _pools.Read();
            _earlierConnections = [.. links.Taps.Where(observer.Covers)];
            return _earlierConnections.Count(IsBusy);
        });
    }

    /// <summary>Reads the counters, and returns whether they have stayed above their values from before the action.</summary>
    public bool HasUsageGrown()
    {
        if (_initial is not { } initial || _pools.Read() is not { } now)
        {
            return false;
        }

        var before = _least ?? now;
        var least = new PoolUsage(Math.Min(before.Recorded, now.Recorded), Math.Min(before.Unidentified, now.Unidentified));
        _least = least;
        return least.Recorded > initial.Recorded || least.Unidentified > initial.Unidentified;
    }

    public ConnectionLeaks Decide() => links.Invoke(() => Decide(links.Taps.FindAll(observer.Covers))) ?? ConnectionLeaks.None;

    public void Dispose() => _pools.Dispose();

    private static bool IsBusy(ConnectionTap connection) =>
        connection.Pending is not null || connection.Observation.Transaction is not null;

    private ConnectionLeaks Decide(List<ConnectionTap> open)
    {
        if (_initial is not { } initial || _least is not { } least)
        {
            return new ConnectionLeaks(0, "the counters of the driver could not be read.");
        }

        var users = observer.Users;
        if (HasLeak)
        {
            return new ConnectionLeaks(least.Recorded - initial.Recorded);
        }

        // The counters do not say who holds a connection, and taking one from a pool sends nothing.
        // One that a worker was using at the start also hides a leak when it is returned.
        var lastingAtStart = Math.Max(0, initial.Recorded - _initialBusyCount);
        if (users.HasSeenWorker && least.Recorded > lastingAtStart)
        {
            return new ConnectionLeaks(
                0, "a connection is still in use, and a background worker may hold it. Turn the worker off for this test.");
        }

        if (least.Unidentified > 0)
        {
            return new ConnectionLeaks(0, "a connection is still in use in a pool whose name does not show a recorded server. "
                + "Leave out the name of the data source in tests. Behind a connection pooler, record the fixture.");
        }

        var doubts = open.Where(users.MayBeOfAction).Select(ExplainMissingCounter).OfType<string>();
        return new ConnectionLeaks(0, doubts.FirstOrDefault());
    }

    /// <returns>Null if the counters cover the connection, or if its product has no pools to check.</returns>
    private string? ExplainMissingCounter(ConnectionTap connection)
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
            return isOfApplication ? $"the pool for {target.Server} is in another process. Only transactions were checked." : null;
        }

        // A driver that reports only changes says nothing about a connection that the test has opened earlier.
        var isEarlier = _earlierConnections.Contains(connection) && observer.Users.IsTraced(connection);
        var mayHaveOtherDriver = driver.OtherSourceNames.Count > 0 && observer.Users.HasOnlyUntracedCommands(connection);
        if ((isEarlier && _pools.HasCounter(driver)) || (_pools.HasReported(driver) && !mayHaveOtherDriver))
        {
            return null;
        }

        var remedy = driver.CountersSince is { } version ? $"{driver.SourceName} {version} or later" : driver.SourceName;
        return $"no counter is known to cover an open connection to {target.Server}. Use {remedy}, with pooling.";
    }
}
