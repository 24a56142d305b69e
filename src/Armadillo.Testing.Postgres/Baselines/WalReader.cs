using System.Globalization;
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

    private const string IsRowRecord = "resource_manager IN ('Heap', 'Heap2') AND record_type ~ 'INSERT|UPDATE|DELETE'";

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
        catch (PostgresException)
        {
            // The contrib modules of the server are not installed.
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
        if (_position is null)
        {
            return;
        }

        var end = await FlushAsync(cancellationToken).ConfigureAwait(false);
        var earlier = string.Concat(_uncommitted.Select(change => string.Create(
            CultureInfo.InvariantCulture,
            $" UNION ALL SELECT {change.Database}, {change.File}, {change.Transaction}, "
                + $"unnest('{{{string.Join(',', change.Blocks.DefaultIfEmpty())}}}'::bigint[])")));

        // An update names the old and the new block. Most records of a large write name the same blocks as the one before.
        var changes = await _client.QueryAsync(
            $"""
            SELECT database::oid, file::oid, xid, string_agg(DISTINCT block::text, ' '),
                coalesce(pg_xact_status(xid::text::xid8) = 'in progress', false)
            FROM (
                SELECT ids[1]::bigint, ids[2]::bigint, xid::bigint, ids[3]::bigint
                FROM (
                    SELECT DISTINCT block_ref COLLATE "C", xid::text COLLATE "C" FROM pg_get_wal_records_info($1::pg_lsn, $2::pg_lsn)
                    WHERE resource_manager = 'Sequence' OR ({IsRowRecord})
                ) records (block_ref, xid), regexp_matches(block_ref, 'rel [0-9]+/([0-9]+)/([0-9]+) fork [a-z]+ blk ([0-9]+)', 'g') ids
                {earlier}) changes (database, file, xid, block)
            GROUP BY database, file, xid
            """,
            [_position, end],
            row => (
                Change: new Change(row.GetFieldValue<uint>(0), row.GetFieldValue<uint>(1), row.GetInt64(2), ReadBlocks(row.GetString(3))),
                IsOpen: row.GetBoolean(4)),
            cancellationToken).ConfigureAwait(false);
        _position = end;
        _uncommitted = [];
        foreach (var (change, isOpen) in changes)
        {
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
    }

    /// <summary>The query returns no array, because the first one in a process costs Npgsql a tenth of a second.</summary>
    private static uint[] ReadBlocks(string numbers) =>
        Array.ConvertAll(numbers.Split(' '), number => uint.Parse(number, CultureInfo.InvariantCulture));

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

    private sealed record Change(uint Database, uint File, long Transaction, uint[] Blocks);
}
