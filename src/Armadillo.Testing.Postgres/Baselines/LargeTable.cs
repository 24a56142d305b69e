using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// A table with so many rows at the baseline that the reset undoes only the changed ones. It compares the contents of the blocks that may
/// have been written with the rows that belong there, so it needs no key.
/// </summary>
internal sealed class LargeTable
{
    /// <summary>A table with no more rows is reloaded, however wide they are, which also restores the order of its rows.</summary>
    public const int MaxSmallRows = 1000;

    private readonly Relation _table;
    private readonly string _columns;
    private readonly RowFile _rows;
    private readonly BlockMap _capturedMap;
    private readonly RowVersions? _capturedVersions;
    private BlockMap _map;

    /// <summary>Those at the last comparison, if the log does not name the written blocks; null when they are unknown.</summary>
    private RowVersions? _versions;

    private LargeTable(Relation table, string columns, RowFile rows, BlockMap map, RowVersions? versions)
    {
        (_table, _columns, _rows) = (table, columns, rows);
        (_capturedMap, _map) = (map, map.Copy());
        _capturedVersions = _versions = versions;
    }

    public Relation Table => _table;

    /// <summary>Whether a reset has left its rows in another order than that of the baseline.</summary>
    public bool IsReordered { get; private set; }

    /// <summary>Saves the rows of a table in a file.</summary>
    /// <param name="connection">Is in a transaction with one snapshot.</param>
    /// <param name="table">The table.</param>
    /// <param name="columns">The columns that COPY writes, each with the alias <c>r</c>.</param>
    /// <param name="path">The file.</param>
    /// <param name="isFollowed">Whether the write-ahead log will name its written blocks.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Null if the table is small.</returns>
    public static async Task<LargeTable?> SaveAsync(
        NpgsqlConnection connection, Relation table, string columns, string path, bool isFollowed, CancellationToken cancellationToken)
    {
        var rows = new RowFile(path);
        var blocks = new List<uint>();
        using (var file = rows.Create())
        {
            await CopyLines.ReadAsync(connection, $"SELECT r.ctid, {columns} FROM ONLY {table.Name} r", Add, cancellationToken)
                .ConfigureAwait(false);

            void Add(RowPosition position, ReadOnlySpan<byte> line)
            {
                rows.Append(file, line);
                blocks.Add(position.Block);
            }
        }

        if (rows.Count <= MaxSmallRows)
        {
            return null;
        }

        // The lock of the query above keeps the file from being replaced.
        var map = new BlockMap(await ReadFileAsync(connection, table, cancellationToken).ConfigureAwait(false), [.. blocks]);
        var versions = isFollowed ? null : await RowVersions.ReadAsync(connection, table, cancellationToken).ConfigureAwait(false);
        return new LargeTable(table, columns, rows, map, versions);
    }

    /// <summary>Notes that the table's file is that of the baseline again.</summary>
    public void OnRestored() => (_map, _versions, IsReordered) = (_capturedMap.Copy(), _capturedVersions, false);

    /// <summary>After a crash, the server may use the ID of a transaction again that has written only to unlogged tables.</summary>
    public void OnRestarted() => _versions = _table.IsLogged ? _versions : null;

    /// <summary>Notes the blocks of its database that the log has named, by their files.</summary>
    public void NoteWrites(Dictionary<uint, HashSet<uint>> blocks)
    {
        if (blocks.ContainsKey(WalReader.AnyFile))
        {
            _map.SuspectAll();
        }
        else if (blocks.TryGetValue(_map.File, out var written))
        {
            _map.Suspect(written);
        }
    }

    /// <summary>Finds the rows that differ from the baseline.</summary>
    /// <param name="connection">Is in the transaction of the reset.</param>
    /// <param name="isLocked">Whether writers have been kept out since before the log was read. If not, any block may have changed.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<RowChanges> CompareAsync(NpgsqlConnection connection, bool isLocked, CancellationToken cancellationToken)
    {
        await FindSuspectsAsync(connection, isLocked, cancellationToken).ConfigureAwait(false);
        var expected = _map.ReleaseSuspectRows();
        var surplus = new List<RowPosition>();
        var ranges = _map.SuspectRanges;
        if (ranges is not [])
        {
            using var file = _rows.Open();
            var search = _rows.Expect(file, expected);
            var previous = -1;
            await CopyLines.ReadAsync(connection, Select(ranges), Match, cancellationToken).ConfigureAwait(false);

            void Match(RowPosition position, ReadOnlySpan<byte> line)
            {
                if (search.Take(line) is { } row)
                {
                    _map.Place(row, position.Block);
                    IsReordered |= row < previous;
                    previous = row;
                }
                else
                {
                    surplus.Add(position);
                }
            }
        }

        IsReordered = IsReordered || expected.Exists(_map.IsBehindNext);
        _map.Clear(surplus.Select(position => position.Block));
        return new RowChanges(this, surplus, expected.FindAll(row => !_map.IsPlaced(row)))
        {
            IsScanned = ranges is null || _capturedVersions is not null,
        };
    }

    /// <summary>Undoes the changes. The next comparison finds out where the inserted rows are.</summary>
    public async Task UndoAsync(NpgsqlConnection connection, RowChanges changes, CancellationToken cancellationToken)
    {
        await _rows.RestoreAsync(connection, _table, changes.Surplus, changes.Missing, cancellationToken).ConfigureAwait(false);
        if (!IsReordered && changes.Missing is [var first, ..])
        {
            IsReordered = !await EndsInOrderAsync(connection, first, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<uint> ReadFileAsync(NpgsqlConnection connection, Relation table, CancellationToken cancellationToken) =>
        (await connection.QueryAsync(
            $"LOCK TABLE ONLY {table.Name} IN ACCESS SHARE MODE; SELECT pg_relation_filenode({table.Id}::oid)",
            row => row.GetFieldValue<uint>(0),
            cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Returns whether the last rows of the baseline, which have been inserted again, follow the others as before.</summary>
    private async Task<bool> EndsInOrderAsync(NpgsqlConnection connection, int firstInserted, CancellationToken cancellationToken)
    {
        var row = firstInserted == 0 ? 0 : _map.FindFirstInBlockOf(firstInserted - 1);
        var block = firstInserted == 0 ? 0 : _map.GetBlock(row);
        var isEqual = true;
        using var file = _rows.Open();
        await CopyLines.ReadAsync(connection, Select([(block, uint.MaxValue)]), Match, cancellationToken).ConfigureAwait(false);
        return isEqual && row == _rows.Count;

        void Match(RowPosition position, ReadOnlySpan<byte> line)
        {
            if (isEqual && row < _rows.Count)
            {
                isEqual = line.SequenceEqual(_rows.Read(file, row++));
            }
        }
    }

    private async Task FindSuspectsAsync(NpgsqlConnection connection, bool isLocked, CancellationToken cancellationToken)
    {
        _map.MoveTo(await ReadFileAsync(connection, _table, cancellationToken).ConfigureAwait(false));
        if (!isLocked)
        {
            _map.SuspectAll();
            _versions = null;
        }
        else if (_capturedVersions is not null)
        {
            var versions = await RowVersions.ReadAsync(connection, _table, cancellationToken).ConfigureAwait(false);
            if (_versions is null)
            {
                _map.SuspectAll();
            }
            else
            {
                _map.Suspect(versions.FindChangedBlocks(_versions));
            }

            _versions = versions;
        }
    }

    /// <summary>With <c>OFFSET 0</c>, the server reads each range by itself instead of joining the whole table.</summary>
    private string Select(List<(uint Begin, uint End)>? ranges)
    {
        var all = $"SELECT r.ctid, {_columns} FROM ONLY {_table.Name} r";
        if (ranges is null)
        {
            return all;
        }

        var begins = RowPosition.ToArray(ranges.Select(range => new RowPosition(range.Begin, 0)));
        var ends = RowPosition.ToArray(ranges.Select(range => new RowPosition(range.End, 0)));
        return $"""
            SELECT found.* FROM unnest({begins}, {ends}) part (low, high),
                LATERAL ({all} WHERE r.ctid >= part.low AND r.ctid < part.high OFFSET 0) found
            """;
    }
}

/// <summary>How a large table differs from its baseline.</summary>
/// <param name="Table">The table.</param>
/// <param name="Surplus">The rows that the baseline lacks.</param>
/// <param name="Missing">The numbers of the saved rows that the table lacks.</param>
internal sealed record RowChanges(LargeTable Table, List<RowPosition> Surplus, List<int> Missing)
{
    /// <summary>Whether all blocks had to be read to find them.</summary>
    public bool IsScanned { get; init; }
}
