using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Recordings;

/// <summary>The numbers of connections that are in use.</summary>
/// <param name="Recorded">In the pools for the recorded servers.</param>
/// <param name="Named">In each pool whose name does not show whether its connections are recorded.</param>
internal sealed record PoolUsage(long Recorded, Dictionary<string, long> Named)
{
    public LastingPoolUsage Totals => new(Recorded, Named.Values.Sum());

    public PoolUsage Min(PoolUsage? other) => other is null ? this : new(
        Math.Min(Recorded, other.Recorded),
        Named.ToDictionary(pool => pool.Key, pool => Math.Min(pool.Value, other.Named.GetValueOrDefault(pool.Key))));
}

/// <summary>
/// Follows how many connections to the recorded servers are in use, by the counters of their drivers. See
/// https://opentelemetry.io/docs/specs/semconv/database/database-metrics/#connection-pools.
/// </summary>
internal sealed class PooledConnections : IDisposable
{
    private const string Purpose = "count the connections of a pool";

    private readonly Lock _reading = new();
    private readonly MeterListener _listener = new();
    private readonly ActivityListener _commands;
    private readonly RecordingScope _scope;
    private readonly Func<bool> _isCounted;
    private readonly ConcurrentDictionary<string, bool> _hasRecordedCommand = [];
    private readonly ConcurrentDictionary<string, bool> _countingDrivers = [];

    /// <summary>Some drivers report each change, and others the total when they are asked.</summary>
    private readonly ConcurrentDictionary<DriverPool, long> _changes = [];
    private readonly ConcurrentDictionary<DriverPool, long> _totals = [];
    private readonly ConcurrentDictionary<DriverPool, PoolKind> _kinds = [];

    /// <param name="scope">What is recorded.</param>
    /// <param name="isCounted">Returns whether a change counts that a driver reports in the context of the calling code.</param>
    public PooledConnections(RecordingScope scope, Func<bool> isCounted)
    {
        (_scope, _isCounted) = (scope, isCounted);
        var drivers = scope.Targets.Select(target => target.Protocol?.Tracing).OfType<DriverTracing>().ToList();
        _commands = new ActivityListener
        {
            ShouldListenTo = source => drivers.Exists(driver => driver.SourceName == source.Name && driver.PoolNameTag is not null),
            ActivityStopped = command => NoteCommand(drivers.First(driver => driver.SourceName == command.Source.Name), command),
        };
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

    public void Start()
    {
        _listener.Start();
        HookBoundary.Listen(Purpose, _commands);
    }

    /// <summary>Returns whether a named pool has sent a command to the recorded servers; null if none of its commands is known.</summary>
    public bool? HasRecordedCommand(string name) => _hasRecordedCommand.TryGetValue(name, out var has) ? has : null;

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

            var pools = _totals.Concat(_changes).ToLookup(pool => _kinds.GetOrAdd(pool.Key, Classify));
            var named = pools[PoolKind.Unidentified].AggregateBy(pool => pool.Key.Name, 0L, (sum, pool) => sum + pool.Value);
            return new PoolUsage(pools[PoolKind.Recorded].Sum(pool => pool.Value), named.ToDictionary());
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _commands.Dispose();
    }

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

        if (isUsed && (instrument.IsObservable || _isCounted()))
        {
            var pool = new DriverPool(instrument.Meter.Name, name ?? "");
            (instrument.IsObservable ? _totals : _changes).AddOrUpdate(pool, value, (_, sum) => sum + value);
        }
    }

    private void NoteCommand(DriverTracing driver, Activity command)
    {
        if (command.GetTagItem(driver.PoolNameTag!) is string name
            && driver.PortTags.Select(command.GetTagItem).OfType<int>().ToList() is [var port, ..])
        {
            var hasPort = _scope.Targets.Any(target => target.Port == port) || _scope.RelatedPorts.Contains(port);
            var isRecorded = hasPort && (_scope.Database is null || _scope.Database.Equals(command.GetTagItem("db.namespace")));
            _hasRecordedCommand.AddOrUpdate(name, isRecorded, (_, before) => before || isRecorded);
        }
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
