using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Reads the servers' data through their kits. It reads only the tables that the requests of the actions can have changed.
/// </summary>
internal sealed class ServerData(SweepHost host, SweepCoverage coverage)
{
    /// <summary>Tables whose names differ in each run would be discovered forever, so then all are read.</summary>
    private const int MaxDiscoveries = 4;

    private static readonly TimeSpan _readTimeout = TimeSpan.FromSeconds(60);

    private readonly Dictionary<string, RecordReader> _readers = CreateReaders(host.Servers);
    private readonly Dictionary<string, TableGraph> _schemas = [];

    /// <summary>The tables to read on each server that was written; null for all.</summary>
    private readonly Dictionary<string, HashSet<string>?> _watched = [];

    /// <summary>The names of the tables that requests name as written, or in which new rows were seen.</summary>
    private readonly HashSet<string> _written = [];

    /// <summary>The servers that have got a write whose tables are unknown.</summary>
    private readonly HashSet<string> _writtenAnywhere = [];

    /// <summary>The names of the tables that the routines and triggers of those writes name as written.</summary>
    private readonly HashSet<string> _writtenByCode = [];

    /// <summary>For each server, the tables that requests read or refer to.</summary>
    private readonly Dictionary<string, HashSet<string>> _read = [];

    /// <summary>Those of them that have turned out to be too large to be read in each run.</summary>
    private readonly HashSet<string> _large = [];
    private bool _hasReadSchemas;
    private int _discoveryCount;

    /// <summary>The tables of each server whose kit can read them, after <see cref="ReadSchemasAsync"/>.</summary>
    public IReadOnlyDictionary<string, TableGraph> Schemas => _schemas;

    /// <summary>
    /// For each server, the tables that the actions may write and that are not read, because the reset leaves them alone.
    /// </summary>
    public SortedDictionary<string, List<string>> ExcludedTables { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns a reader for each server that has one, by the server's name in the sweep.</summary>
    public static Dictionary<string, RecordReader> CreateReaders(SweptServers servers)
    {
        var readers = new Dictionary<string, RecordReader>();
        foreach (var topology in servers.Topologies)
        {
            foreach (var (server, reader) in KitRecordReaders.CreateAll(topology).Where(entry => entry.Reader.ResetGap is null))
            {
                readers.TryAdd(servers.GetName(topology, server), reader);
            }
        }

        return readers;
    }

    /// <summary>
    /// Reads the schemas once. That must come after the first run, because an application may create tables at first use.
    /// </summary>
    public async Task ReadSchemasAsync()
    {
        foreach (var (server, reader) in _hasReadSchemas ? [] : _readers)
        {
            if (await CallAsync(server, reader.ReadSchemaAsync).ConfigureAwait(false) is { } schema)
            {
                _schemas[server] = schema;
            }
        }

        _hasReadSchemas = true;
    }

    /// <summary>Adds what requests may have changed to the tables that are read.</summary>
    /// <param name="requests">The requests of a run.</param>
    /// <param name="getGroup">Returns the same name for servers that may hold the same data, such as a pooler and its server.</param>
    /// <returns>Whether a table is new, so that the data before the run is unknown.</returns>
    public async Task<bool> WatchAsync(IEnumerable<LoggedRequest> requests, Func<string, string> getGroup)
    {
        await ReadSchemasAsync().ConfigureAwait(false);
        var isNew = false;
        foreach (var logged in requests.Where(logged => logged.HasArrived && MayChangeData(logged.Request)))
        {
            var (server, entries) = (logged.Request.Pattern.Server, logged.Request.SqlEntries);
            var holders = _readers.Keys.Where(other => getGroup(other) == getGroup(server)).ToList();
            if (holders.Count == 0 && logged.Request is { Route: RequestRoute.Store, HasResponse: true } or { IsUnreadable: true })
            {
                var text = $"the data of {server}, which no kit can read; its spec can provide CreateConnection";
                coverage.AddGap(new SweepGap(GapKind.Data, text) { Subjects = [server], Remedy = "provide CreateConnection in the spec" });
            }

            _written.UnionWith(logged.Request.Footprint?.Writes ?? []);
            foreach (var holder in holders)
            {
                var proven = TableGraph.Prove(logged.Request.Footprint, _schemas.GetValueOrDefault(holder));
                if (proven is null)
                {
                    _writtenAnywhere.Add(holder);
                    _writtenByCode.UnionWith(ListSchemas(holder, getGroup).SelectMany(schema => entries.SelectMany(schema.ListWrites)));
                }

                _written.UnionWith(proven?.Writes ?? []);
                isNew |= Watch(holder, _discoveryCount < MaxDiscoveries ? proven?.Writes : null);
            }
        }

        _discoveryCount += isNew ? 1 : 0;
        return isNew;
    }

    /// <summary>Returns the schemas of the servers that may hold the data of one.</summary>
    /// <param name="server">The server that gets the requests.</param>
    /// <param name="getGroup">Returns the same name for servers that may hold the same data.</param>
    public IEnumerable<TableGraph> ListSchemas(string server, Func<string, string> getGroup) =>
        _schemas.Where(schema => getGroup(schema.Key) == getGroup(server)).Select(schema => schema.Value);

    /// <inheritdoc cref="RecordReader.FindRevisions"/>
    public IEnumerable<Range> FindRevisions(string text) =>
        _readers.Values.SelectMany(reader => reader.FindRevisions(text)).OrderBy(range => range.Start.GetOffset(text.Length));

    /// <summary>Returns whether a request, or the stored code that it runs, names a table as written.</summary>
    public bool IsKnownToBeWritten(string table) =>
        _written.Contains(table.ToLowerInvariant()) || _writtenByCode.Contains(table.ToLowerInvariant());

    /// <summary>Notes a table that a trigger or a procedure writes.</summary>
    /// <returns>Whether that is news.</returns>
    public bool AddWritten(string table) => _written.Add(table.ToLowerInvariant());

    /// <summary>Returns the watched tables by their server and qualified name.</summary>
    /// <param name="ranges">Where sequences are moved to; null to leave them alone.</param>
    public async Task<Dictionary<(string Server, string Table), RecordTable>> ReadAsync(KeyRanges? ranges)
    {
        var tables = new Dictionary<(string Server, string Table), RecordTable>();
        foreach (var (server, wanted) in _watched)
        {
            var records = new RecordSet(wanted) { KeyRanges = ranges, Written = _written };
            await CallAsync(server, Callback.WithResult(token => _readers[server].ReadAsync(records, token))).ConfigureAwait(false);
            ReportGaps(server, records);
            foreach (var (name, table) in records.Tables)
            {
                tables[(server, name)] = table;
            }
        }

        return tables;
    }

    /// <summary>Returns the small tables that requests read, and that they do not write.</summary>
    public async Task<List<RecordTable>> ReadUnwrittenAsync()
    {
        var tables = new List<RecordTable>();
        foreach (var (server, names) in _read)
        {
            var wanted = _watched.TryGetValue(server, out var watched) ? names.Except(watched ?? names) : names;
            if (wanted.Except(_large).ToHashSet() is { Count: > 0 } unwritten)
            {
                var records = new RecordSet(unwritten);
                await CallAsync(server, Callback.WithResult(token => _readers[server].ReadAsync(records, token))).ConfigureAwait(false);
                tables.AddRange(records.Tables.Values);
            }
        }

        _large.UnionWith(
            tables.Where(table => table.Records.Count > ExistingRecords.MaxRecords).Select(table => table.Name.ToLowerInvariant()));
        return tables;
    }

    /// <summary>Notes the tables that requests read or refer to, for <see cref="ReadUnwrittenAsync"/>.</summary>
    public void NoteReads(IEnumerable<LoggedRequest> requests, Func<string, string> getGroup)
    {
        foreach (var request in requests.Where(logged => !logged.WasDuringCheck).Select(logged => logged.Request))
        {
            foreach (var holder in _readers.Keys.Where(other => getGroup(other) == getGroup(request.Pattern.Server)))
            {
                var footprint = TableGraph.Prove(request.Footprint, _schemas.GetValueOrDefault(holder)) ?? request.Footprint;
                _read.TryAdd(holder, []);
                _read[holder].UnionWith(footprint?.Reads ?? []);
            }
        }
    }

    private void ReportGaps(string server, RecordSet records)
    {
        foreach (var gap in records.Gaps)
        {
            coverage.AddGap(GapKind.Data, $"{gap} on {server}");
        }

        var excluded = records.Excluded.Where(name => records.IsWritten(name) || _writtenAnywhere.Contains(server)).Order().ToList();
        if (excluded.Count > 0)
        {
            ExcludedTables[server] = excluded;
        }
    }

    private static bool MayChangeData(WireRequest request) =>
        request is { Kind: RequestKind.Write, Route: RequestRoute.Store or RequestRoute.Stub, Footprint: not { IsBroadcast: true } }
        && request.TransactionRole != TransactionRole.Commit && (request.MayHaveEffect || request.TransactionRole == TransactionRole.Write);

    private bool Watch(string server, IReadOnlyList<string>? tables)
    {
        if (_watched.TryGetValue(server, out var watched) && (watched is null || (tables is not null && watched.IsSupersetOf(tables))))
        {
            return false;
        }

        _watched[server] = tables is null ? null : [.. watched ?? [], .. tables];
        return true;
    }

    private Task<T> CallAsync<T>(string server, Func<CancellationToken, Task<T>> read) =>
        Callback.RunAsync($"Reading the data of {server}", read, host.Deadlines.After(_readTimeout), host.CancellationToken);
}
