using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Learns from the write-ahead log which tables, catalogs and sequences have changed, and in which blocks. It names them exactly, whereas
/// statistics are late and triggers would be a part of the schema.
/// </summary>
internal sealed class WalReader
{
    /// <summary>The database of the catalogs that all databases share.</summary>
    public const uint SharedCatalogs = 0;

    /// <summary>Stands for all files of a database.</summary>
    public const uint AnyFile = 0;

    /// <summary>Returns the end of the log, including what is not flushed.</summary>
    public const string EndQuery = "SELECT pg_current_wal_insert_lsn()::text";

    /// <summary>A regular expression would take half as long as the reading itself.</summary>
    private const string IsRowRecord = "resource_manager IN ('Heap', 'Heap2') AND record_type LIKE ANY ('{%INSERT%,%UPDATE%,%DELETE%}')";

    private readonly SuperuserClient _client;
    private readonly HashSet<long> _ownTransactions = [];
    private Dictionary<uint, HashSet<uint>> _changedFiles = [];

    /// <summary>By database and file. They include the blocks that the reset itself has written.</summary>
    private Dictionary<uint, Dictionary<uint, HashSet<uint>>> _writtenBlocks = [];

    /// <summary>A change counts when its transaction has ended, which may be several tests later.</summary>
    private List<Change> _uncommitted = [];

    /// <summary>Where the next read begins; null when the server cannot read its log.</summary>
    private string? _position;

    private WalReader(SuperuserClient client) => _client = client;

    /// <summary>Whether the server has the extension that reads its log. Without it, everything counts as changed.</summary>
    public bool IsAvailable => _position is not null;

    /// <summary>Whether a transaction that has written was still open at the last read.</summary>
    public bool HasUncommitted => _uncommitted.Count > 0;

    /// <summary>The databases with changes that have not been taken.</summary>
    public IReadOnlyList<uint> ChangedDatabases => [.. _changedFiles.Keys];

    /// <summary>Returns a reader that follows nothing, for a server on which no extension may be created.</summary>
    public static WalReader CreateUnavailable(SuperuserClient client) => new(client);

    /// <summary>Begins to follow the log at its current end.</summary>
    public static async Task<WalReader> StartAsync(SuperuserClient client, CancellationToken cancellationToken)
    {
        var reader = new WalReader(client);
        try
        {
            await client.ExecuteAsync(["CREATE EXTENSION IF NOT EXISTS pg_walinspect"], cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.UniqueViolation or PostgresErrorCodes.DuplicateObject)
        {
            // Another session has created it meanwhile.
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.FeatureNotSupported or PostgresErrorCodes.UndefinedFile)
        {
            // The contrib modules of the server are not installed.
            return reader;
        }
        catch (PostgresException e)
        {
            client.Server.WarnOnce($"each reset compares all tables, because the extension pg_walinspect cannot be created in database "
                + $"{client.Access.Names.MaintenanceDatabase}: {e.MessageText}");
            return reader;
        }

        reader._position = await reader.FlushAsync(cancellationToken).ConfigureAwait(false);

        // What these transactions have written so far lies before the position.
        var open = await client.QueryAsync(
            "SELECT datid, backend_xid::text::bigint FROM pg_stat_activity WHERE datid IS NOT NULL AND backend_xid IS NOT NULL",
            row => new Change(row.GetFieldValue<uint>(0), AnyFile, row.GetInt64(1), Blocks: []),
            cancellationToken).ConfigureAwait(false);
        reader._uncommitted = [.. open, .. open.Select(change => change with { Database = SharedCatalogs })];
        return reader;
    }

    /// <summary>Returns a reader for a copy of the data directory as it is now, in which open transactions are aborted.</summary>
    public WalReader Copy() => new(_client)
    {
        _position = _position,
        _uncommitted = [.. _uncommitted],
        _changedFiles = _changedFiles.ToDictionary(entry => entry.Key, entry => entry.Value.ToHashSet()),
        _writtenBlocks = _writtenBlocks.ToDictionary(
            database => database.Key, database => database.Value.ToDictionary(file => file.Key, file => file.Value.ToHashSet())),
    };

    /// <summary>Leaves out what a transaction of the reset writes.</summary>
    public void Ignore(long transaction) => _ownTransactions.Add(transaction);

    /// <summary>Counts files as changed until they are taken.</summary>
    public void Add(uint database, IEnumerable<uint> files)
    {
        foreach (var file in files)
        {
            _changedFiles.TryAdd(database, []);
            _changedFiles[database].Add(file);
        }
    }

    /// <summary>Returns the changed files of a database, which stay changed.</summary>
    public HashSet<uint> Peek(uint database) => _changedFiles.TryGetValue(database, out var files) ? [.. files] : [];

    /// <summary>Returns the changed files of a database, and forgets them.</summary>
    public HashSet<uint> Take(uint database) => _changedFiles.Remove(database, out var files) ? files : [];

    /// <summary>Returns by their files the blocks of a database in which ended transactions have written rows, and forgets them.</summary>
    public Dictionary<uint, HashSet<uint>> TakeBlocks(uint database) => _writtenBlocks.Remove(database, out var blocks) ? blocks : [];

    /// <summary>Drops what has been read about a database that is not reset.</summary>
    public void Forget(uint database)
    {
        _changedFiles.Remove(database);
        _writtenBlocks.Remove(database);
    }

    /// <summary>Reads up to the current end of the log.</summary>
    /// <exception cref="PostgresException">So much was written that the server has deleted the beginning.</exception>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        if (_position is not null)
        {
            var end = await FlushAsync(cancellationToken).ConfigureAwait(false);
            TryApply(await _client.QueryAsync(CreateQuery(_position, end), cancellationToken).ConfigureAwait(false));
        }
    }

    /// <summary>Returns a query that reads up to the current end if the log is flushed so far; null if the log cannot be read.</summary>
    public BatchedQuery<Row>? CreateQuery() => _position is null ? null : CreateQuery(_position, end: "");

    /// <summary>Takes the result of <see cref="CreateQuery()"/>.</summary>
    /// <returns>False if the log was not flushed, so that <see cref="ReadAsync"/> is needed.</returns>
    public bool TryApply(List<Row> rows)
    {
        if (rows.Count == 0)
        {
            return false;
        }

        _position = rows[0].End;
        _uncommitted = [];
        foreach (var (_, change, isOpen) in rows)
        {
            if (change is null)
            {
                continue;
            }

            if (_ownTransactions.Contains(change.Transaction))
            {
                AddBlocks(change);
            }
            else if (isOpen)
            {
                _uncommitted.Add(change);
            }
            else
            {
                Add(change.Database, [change.File]);
                AddBlocks(change);
            }
        }

        return true;
    }

    /// <summary>Returns whether a read would find nothing, given the result of <see cref="EndQuery"/>.</summary>
    public bool HasReadUpTo(string end) => end == _position && !HasUncommitted;

    private static Row ReadRow(NpgsqlDataReader row)
    {
        if (row.IsDBNull(1))
        {
            return new Row(row.GetString(0), Change: null, IsOpen: false);
        }

        var change = new Change(row.GetFieldValue<uint>(1), row.GetFieldValue<uint>(2), row.GetInt64(3), ReadBlocks(row.GetString(4)));
        return new Row(row.GetString(0), change, row.GetBoolean(5));
    }

    /// <summary>The query returns no array, because the first one in a process costs Npgsql a tenth of a second.</summary>
    private static uint[] ReadBlocks(string numbers) =>
        Array.ConvertAll(numbers.Split(' '), number => uint.Parse(number, CultureInfo.InvariantCulture));

    /// <param name="start">Where the read begins.</param>
    /// <param name="end">A position that is flushed; empty for the current end.</param>
    private BatchedQuery<Row> CreateQuery(string start, string end)
    {
        var earlier = string.Concat(_uncommitted.Select(change => string.Create(
            CultureInfo.InvariantCulture,
            $" UNION ALL SELECT {change.Database}, {change.File}, {change.Transaction}, "
                + $"unnest('{{{string.Join(',', change.Blocks.DefaultIfEmpty())}}}'::bigint[])")));

        // An update names the old and the new block. Most records of a large write name the same blocks as the one before.
        // The function refuses an empty range, but is not called with a null. Its result goes to a file beyond work_mem.
        var sql = $"""
            WITH flushed AS MATERIALIZED (
                SELECT lsn, set_config('work_mem', '32MB', true) FROM coalesce(nullif($2, '')::pg_lsn, pg_current_wal_insert_lsn()) lsn
                WHERE $2 <> '' OR lsn <= pg_current_wal_flush_lsn())
            SELECT lsn::text, written.* FROM flushed LEFT JOIN LATERAL (
                SELECT database::oid, file::oid, xid, string_agg(DISTINCT block::text, ' '),
                    coalesce(pg_xact_status(xid::text::xid8) = 'in progress', false)
                FROM (
                    SELECT ids[1]::bigint, ids[2]::bigint, xid::bigint, ids[3]::bigint
                    FROM (
                        SELECT DISTINCT block_ref COLLATE "C", xid::text COLLATE "C"
                        FROM pg_get_wal_records_info($1::pg_lsn, nullif(lsn, $1::pg_lsn))
                        WHERE resource_manager = 'Sequence' OR ({IsRowRecord})
                    ) records (block_ref, xid), regexp_matches(block_ref, 'rel [0-9]+/([0-9]+)/([0-9]+) fork [a-z]+ blk ([0-9]+)', 'g') ids
                    {earlier}) changes (database, file, xid, block)
                GROUP BY database, file, xid) written ON true
            """;
        return new BatchedQuery<Row>(sql, ReadRow, start, end);
    }

    private void AddBlocks(Change change)
    {
        _writtenBlocks.TryAdd(change.Database, []);
        var files = _writtenBlocks[change.Database];
        files.TryAdd(change.File, []);
        files[change.File].UnionWith(change.Blocks);
    }

    /// <summary>
    /// The commit of the message brings everything before it into the files of the log. Its position is the end of a record, whereas the
    /// flushed position may lie within one, which both reads would then skip.
    /// </summary>
    private async Task<string> FlushAsync(CancellationToken cancellationToken) => (await _client.QueryAsync(
        "SELECT pg_logical_emit_message(true, 'armadillo', '')::text", row => row.GetString(0), cancellationToken)
        .ConfigureAwait(false))[0];

    /// <summary>A row of <see cref="CreateQuery()"/>.</summary>
    /// <param name="End">How far the log was read.</param>
    /// <param name="Change">Null in the only row of a log without changes.</param>
    /// <param name="IsOpen">Whether the transaction of the change is still open.</param>
    public sealed record Row(string End, Change? Change, bool IsOpen);

    public sealed record Change(uint Database, uint File, long Transaction, uint[] Blocks);
}
