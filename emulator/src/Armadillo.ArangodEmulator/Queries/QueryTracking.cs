using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Options;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>The queries that run on this server, and by database those that were slow.</summary>
internal sealed class QueryTracking(OptionValues options, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _databases = new(StringComparer.Ordinal);

    /// <summary>The databases in whose plan cache arangod would have entries.</summary>
    public ConcurrentDictionary<string, bool> PlanCacheUsers { get; } = new(StringComparer.Ordinal);

    public QueryTrackingOptions Options(string database)
    {
        lock (_lock)
        {
            return Of(database).Options;
        }
    }

    public QueryTrackingOptions Change(string database, JsonObject body)
    {
        lock (_lock)
        {
            var entry = Of(database);
            return entry.Options = entry.Options.Changed(body);
        }
    }

    public void Begin(string database, RunningQuery query)
    {
        lock (_lock)
        {
            var entry = Of(database);
            if (entry.Options.Enabled)
            {
                entry.Running.Add(query);
            }
        }
    }

    public void End(string database, RunningQuery query, int exitCode)
    {
        var runTime = time.GetUtcNow() - query.StartedAt;
        query.End(runTime, exitCode);
        lock (_lock)
        {
            var entry = Of(database);
            var threshold = query.IsStream ? entry.Options.SlowStreamingQueryThreshold : entry.Options.SlowQueryThreshold;
            if (!entry.Running.Remove(query) || !entry.Options.TrackSlowQueries || runTime.TotalSeconds < threshold)
            {
                return;
            }

            entry.Slow.Add(query);
            if (entry.Slow.Count > entry.Options.MaxSlowQueries)
            {
                entry.Slow.RemoveAt(0);
            }
        }
    }

    /// <param name="database">Null for all.</param>
    /// <param name="slow">The slow ones instead of those that run.</param>
    public JsonArray List(string? database, bool slow)
    {
        var now = time.GetUtcNow();
        lock (_lock)
        {
            var entries = database is null ? _databases.Values.ToList() : [Of(database)];
            return [.. entries.SelectMany(e => (slow ? e.Slow : e.Running).Select(q => (JsonNode)q.ToJson(e.Options, now)))];
        }
    }

    /// <param name="database">Null for all.</param>
    public void ClearSlow(string? database)
    {
        lock (_lock)
        {
            foreach (var entry in database is null ? _databases.Values.ToList() : [Of(database)])
            {
                entry.Slow.Clear();
            }
        }
    }

    /// <param name="database">Null for all.</param>
    /// <param name="id">Of the query.</param>
    /// <exception cref="DataError">404 and 1591.</exception>
    public void Kill(string? database, string id)
    {
        lock (_lock)
        {
            var entries = database is null ? _databases.Values.ToList() : [Of(database)];
            var query = entries.SelectMany(static e => e.Running).FirstOrDefault(q => q.Id == id);
            (query ?? throw new DataError(404, 1591, "query ID not found")).Kill();
        }
    }

    private Entry Of(string database)
    {
        if (!_databases.TryGetValue(database, out var entry))
        {
            _databases[database] = entry = new Entry { Options = QueryTrackingOptions.From(options) };
        }

        return entry;
    }

    private sealed class Entry
    {
        public required QueryTrackingOptions Options { get; set; }

        public List<RunningQuery> Running { get; } = [];

        public List<RunningQuery> Slow { get; } = [];
    }
}
