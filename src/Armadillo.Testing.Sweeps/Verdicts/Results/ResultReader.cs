using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Reads what a run has changed, by comparing the servers' data before and after it.</summary>
/// <param name="data">Reads the servers.</param>
/// <param name="coverage">Gets what cannot be read.</param>
/// <param name="getGroup">Returns the same name for servers that may hold the same data.</param>
/// <remarks>
/// <para>
/// Each table that the action writes is read whole, up to 100,000 rows. Content over 512 KiB is compared by its hash. Headers that only
/// describe the transfer, such as <c>Date</c>, <c>Content-Length</c> and <c>Server-Timing</c>, are left out, and so is <c>Host</c>.
/// </para>
/// <para>
/// JSON is compared field by field, also inside a column. Forms, query strings, escapes, JSON Web Tokens, and text in Base64, hexadecimal,
/// gzip or zlib are decoded, so that their constant parts are still compared.
/// </para>
/// </remarks>
internal sealed class ResultReader(ServerData data, SweepCoverage coverage, Func<string, string> getGroup)
{
    /// <summary>Tables whose names differ in each run would be discovered forever. Their sequences then stay where they are.</summary>
    private const int MaxSequenceDiscoveries = 4;

    private readonly KeyRanges _ranges = new();
    private Dictionary<(string Server, string Table), RecordTable> _start = [];
    private DateTimeOffset _startTime;
    private int _sequenceDiscoveries;

    /// <summary>Whether each run begins by moving the sequences to ranges of their own.</summary>
    public bool MovesSequences { get; set; }

    /// <summary>Whether a result gets the records before its run, which costs a further read.</summary>
    public bool KeepsExistingRecords { get; set; }

    /// <summary>Whether a sequence was moved for the current run.</summary>
    public bool HasMovedSequences => _ranges.Starts.Count > 0;

    /// <summary>Whether the run has written a table that was not read before it. It must be repeated.</summary>
    public bool HasMissedData { get; private set; }

    /// <summary>Describes the tables that the actions may write and that are not read.</summary>
    public IEnumerable<SweepGap> ListExcluded() =>
        from server in data.ExcludedTables
        from tables in server.Value.GroupBy(data.IsKnownToBeWritten)
        select new SweepGap(GapKind.Data, $"the data of {string.Join(", ", tables)} on {server.Key}, which ExcludeFromReset names")
        {
            Subjects = [.. tables],
            IsHarmless = !tables.Key,
        };

    /// <summary>Reads the data before a run.</summary>
    /// <param name="resetTime">When the reset began.</param>
    public async Task ReadStartAsync(DateTimeOffset resetTime)
    {
        _ranges.BeginRun();
        _start = await data.ReadAsync(MovesSequences ? _ranges : null).ConfigureAwait(false);
        _startTime = resetTime;
        HasMissedData = false;
    }

    /// <returns>Null when the data before the run is unknown.</returns>
    public async Task<RunResult?> ReadAsync(List<LoggedRequest> requests, IReadOnlyList<ActionOutcome?> outcomes)
    {
        HasMissedData |= await data.WatchAsync(requests, getGroup).ConfigureAwait(false);
        data.NoteReads(KeepsExistingRecords ? requests : [], getGroup);
        if (HasMissedData)
        {
            return null;
        }

        var end = await data.ReadAsync(ranges: null).ConfigureAwait(false);
        var rows = SentRows.List(requests, outcomes.Max(outcome => outcome?.EndTimestamp ?? 0));
        foreach (var key in _start.Keys.Union(end.Keys))
        {
            var (before, after) = (_start.GetValueOrDefault(key), end.GetValueOrDefault(key));
            if (before?.Records.Count > RecordTable.MaxRecords || after?.Records.Count > RecordTable.MaxRecords)
            {
                var text = $"the data of {key.Table} on {key.Server}, which has more than {RecordTable.MaxRecords} records";
                coverage.AddGap(new SweepGap(GapKind.Data, text) { Subjects = [(after ?? before)!.Name] });
            }
            else
            {
                rows.AddRange(ResultRow.ListChanges(key.Server, before, after));
            }
        }

        // A table that turns out to get new keys must have its sequence moved like the others.
        foreach (var row in rows.Where(row => row is { Kind: RowKind.Added, Table.SequenceField: not null }))
        {
            HasMissedData |= data.AddWritten(row.Table.Name) && MovesSequences && _sequenceDiscoveries < MaxSequenceDiscoveries;
        }

        if (HasMissedData)
        {
            _sequenceDiscoveries++;
            return null;
        }

        return new RunResult(rows, [.. outcomes])
        {
            Requests = requests,
            Existing = KeepsExistingRecords ? await ReadExistingAsync().ConfigureAwait(false) : ExistingRecords.None,
            EffectsWithoutRows = [.. RowlessEffects.Find(requests, server => data.ListSchemas(server, getGroup))],
            Start = _startTime,
            End = TimeProvider.System.GetUtcNow(),
            KeyRanges = [.. _ranges.Starts],
            FindRevisions = data.FindRevisions,
        };
    }

    private async Task<ExistingRecords> ReadExistingAsync()
    {
        var tables = _start.Values.Concat(await data.ReadUnwrittenAsync().ConfigureAwait(false));
        return new ExistingRecords([.. tables.Where(table => table.Records.Count <= ExistingRecords.MaxRecords)]);
    }
}
