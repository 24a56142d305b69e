using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.Metrics;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>
/// Follows how many connections to the recorded servers are in use, by the counters of their drivers. See
/// https://opentelemetry.io/docs/specs/semconv/database/database-metrics/#connection-pools.
/// </summary>
internal sealed class PooledConnections : IDisposable
{
    private const string Purpose = "count the connections of a pool";

    private readonly MeterListener _listener = new();
    private readonly RecordingScope _scope;

    /// <summary>Some drivers report each change, and others the total when they are asked. Both are by the name of the pool.</summary>
    private readonly ConcurrentDictionary<string, long> _changes = [];
    private readonly ConcurrentDictionary<string, long> _totals = [];
    private long? _initialCount;

    public PooledConnections(RecordingScope scope)
    {
        _scope = scope;
        var drivers = scope.Targets.Select(target => target.Protocol?.Tracing).OfType<DriverTracing>().ToList();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (drivers.Exists(driver => driver.SourceName == instrument.Meter.Name && driver.ConnectionCounters.Contains(instrument.Name)))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Add(instrument, value, tags));
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, value, tags));
    }

    public void Start()
    {
        _listener.Start();
        _initialCount = CountUsed();
    }

    /// <summary>Returns how many more connections are in use than at the start.</summary>
    public long CountAdded() => Math.Max(0, (CountUsed() - _initialCount) ?? 0);

    public void Dispose() => _listener.Dispose();

    private long? CountUsed()
    {
        _totals.Clear();
        if (!HookBoundary.Run(Purpose, _listener.RecordObservableInstruments))
        {
            return null;
        }

        return _totals.Concat(_changes).Where(pool => pool.Value != 0 && IsRecorded(pool.Key)).Sum(pool => pool.Value);
    }

    private void Add(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        string? pool = null;
        var isUsed = false;
        foreach (var tag in tags)
        {
            isUsed |= tag is { Key: "state" or "db.client.connection.state", Value: "used" };
            if (tag.Key is "pool.name" or "db.client.connection.pool.name")
            {
                pool = tag.Value as string;
            }
        }

        if (isUsed && pool is not null)
        {
            (instrument.IsObservable ? _totals : _changes).AddOrUpdate(pool, value, (_, sum) => sum + value);
        }
    }

    /// <summary>The name of a pool is its connection string, unless the application has chosen one, which proves nothing.</summary>
    private bool IsRecorded(string pool)
    {
        try
        {
            var keywords = new DbConnectionStringBuilder { ConnectionString = pool };
            return _scope.Targets.Any(target => Has("Port", target.Port.ToString(CultureInfo.InvariantCulture)))
                && (_scope.Database is null || Has("Database", _scope.Database));

            bool Has(string keyword, string wanted) => keywords.TryGetValue(keyword, out var value) && wanted == value as string;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
