using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.Metrics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>The numbers of connections that are in use.</summary>
/// <param name="Recorded">In the pools for the recorded servers.</param>
/// <param name="Named">In the pools whose names do not show whether their connections are recorded.</param>
/// <param name="RecordedTotal">The connections of the pools for the recorded servers, including the idle ones.</param>
internal readonly record struct PoolUsage(long Recorded, long Named, long RecordedTotal);

/// <summary>
/// Follows how many connections to the recorded servers are in use, by the counters of their drivers. See
/// https://opentelemetry.io/docs/specs/semconv/database/database-metrics/#connection-pools.
/// </summary>
internal sealed class PooledConnections : IDisposable
{
    private const string Purpose = "count the connections of a pool";

    private readonly Lock _reading = new();
    private readonly MeterListener _listener = new();
    private readonly RecordingScope _scope;
    private readonly ConcurrentDictionary<string, bool> _countingDrivers = [];

    /// <summary>Some drivers report each change, and others the total when they are asked.</summary>
    private readonly ConcurrentDictionary<(DriverPool Pool, bool IsUsed), long> _changes = [];
    private readonly ConcurrentDictionary<(DriverPool Pool, bool IsUsed), long> _totals = [];
    private readonly ConcurrentDictionary<DriverPool, PoolKind> _kinds = [];

    public PooledConnections(RecordingScope scope)
    {
        _scope = scope;
        var drivers = scope.Targets.Select(target => target.Protocol?.Tracing).OfType<DriverTracing>().ToList();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (drivers.Exists(driver => driver.SourceName == instrument.Meter.Name && driver.ConnectionCounters.Contains(instrument.Name)))
            {
                _countingDrivers[instrument.Meter.Name] = true;
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Add(instrument, value, tags));
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, value, tags));
    }

    private enum PoolKind
    {
        Recorded,
        Unidentified,
        Unrelated,
    }

    /// <summary>Whether a pool leads to a server in front of the recorded ones, such as a connection pooler.</summary>
    public bool HasPoolerInFront { get; private set; }

    public void Start() => _listener.Start();

    /// <summary>Returns whether the loaded version of a driver has a counter.</summary>
    public bool HasCounter(DriverTracing driver) => _countingDrivers.ContainsKey(driver.SourceName);

    /// <summary>Returns whether a driver has reported a pool that may be for the recorded servers.</summary>
    public bool HasReported(DriverTracing driver) =>
        _kinds.Any(pool => pool.Key.Driver == driver.SourceName && pool.Value != PoolKind.Unrelated);

    /// <returns>Null if a counter has thrown.</returns>
    public PoolUsage? Read()
    {
        lock (_reading)
        {
            _totals.Clear();
            if (!HookBoundary.Run(Purpose, _listener.RecordObservableInstruments))
            {
                return null;
            }

            var counts = _totals.Concat(_changes)
                .ToLookup(count => (_kinds.GetOrAdd(count.Key.Pool, Classify), count.Key.IsUsed), count => count.Value);
            var (used, idle) = (counts[(PoolKind.Recorded, true)].Sum(), counts[(PoolKind.Recorded, false)].Sum());
            return new PoolUsage(used, counts[(PoolKind.Unidentified, true)].Sum(), used + idle);
        }
    }

    public void Dispose() => _listener.Dispose();

    private void Add(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        string? name = null;
        var isUsed = false;
        foreach (var tag in tags)
        {
            isUsed |= tag is { Key: "state" or "db.client.connection.state", Value: "used" };
            if (tag.Key is "pool.name" or "db.client.connection.pool.name")
            {
                name = tag.Value as string;
            }
        }

        var pool = new DriverPool(instrument.Meter.Name, name ?? "");
        (instrument.IsObservable ? _totals : _changes).AddOrUpdate((pool, isUsed), value, (_, sum) => sum + value);
    }

    /// <summary>The name of a pool is its connection string, unless the application has chosen one, which proves nothing.</summary>
    private PoolKind Classify(DriverPool pool)
    {
        var keywords = new DbConnectionStringBuilder();
        try
        {
            keywords.ConnectionString = pool.Name;
        }
        catch (ArgumentException)
        {
            return PoolKind.Unidentified;
        }

        var database = keywords.TryGetValue("Database", out var named) ? named as string : null;
        if (_scope.Database is not null && database is not null && database != _scope.Database)
        {
            return PoolKind.Unrelated;
        }

        if (!keywords.TryGetValue("Port", out var text) || !int.TryParse(text as string, out var port))
        {
            return PoolKind.Unidentified;
        }

        var isRecorded = _scope.Targets.Any(target => target.Port == port);
        if (!isRecorded && !_scope.RelatedPorts.Contains(port))
        {
            return PoolKind.Unrelated;
        }

        HasPoolerInFront |= !isRecorded;
        return _scope.Database is null || database is not null ? PoolKind.Recorded : PoolKind.Unidentified;
    }

    private readonly record struct DriverPool(string Driver, string Name);
}
