using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>What a table shows of the writes to it during one wait.</summary>
internal sealed class TableSummary
{
    private const string AnyRow = "a row";

    private string? _rowCount;
    private string? _checksum;

    /// <summary>An expression that describes a row.</summary>
    private string? _rowName;

    /// <summary>The description of each row by its hash; null until the first update after the number of rows last changed.</summary>
    private Dictionary<string, string>? _rows;

    /// <summary>The hashes of the rows that have not been written since then.</summary>
    private HashSet<string>? _untouchedRows;

    /// <summary>The number of rows, and of those that no update has reached. A heartbeat changes neither.</summary>
    public string Progress => $"{_rowCount} {_untouchedRows?.Count}";

    /// <summary>The number of rows, plus that of the rows which updates have reached.</summary>
    public long Size => long.Parse(_rowCount ?? "0", CultureInfo.InvariantCulture) + (_rows?.Count - _untouchedRows?.Count ?? 0);

    /// <summary>Reads the table.</summary>
    /// <returns>The descriptions of the rows that have been written since the last call.</returns>
    public async Task<List<string>> UpdateAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var query = $"SELECT count(*), sum(crc32({table.RowHash})) FROM {table.Name.Quoted}";
        var totals = (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))[0];
        var written = new List<string>();
        if (totals[0] != _rowCount)
        {
            (_rows, _untouchedRows) = (null, null);
            if (_rowCount is not null)
            {
                written.Add(AnyRow);
            }
        }
        else if (totals[1] != _checksum)
        {
            _rowName ??= await DescribeRowAsync(session, table, cancellationToken).ConfigureAwait(false);
            var rows = (await session.QueryAsync($"SELECT {table.RowHash}, {_rowName} FROM {table.Name.Quoted}", cancellationToken)
                .ConfigureAwait(false)).DistinctBy(row => row[0]).ToDictionary(row => row[0], row => row[1]);
            written.AddRange(rows.Except(_rows ?? rows).Select(row => row.Value).Distinct());
            _rows = rows;
            _untouchedRows ??= [.. rows.Keys];
            _untouchedRows.IntersectWith(rows.Keys);
        }

        (_rowCount, _checksum) = (totals[0], totals[1]);
        return written;
    }

    private static async Task<string> DescribeRowAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var columns = await session.QueryAsync($"SHOW KEYS FROM {table.Name.Quoted} WHERE key_name = 'PRIMARY'", cancellationToken)
            .ConfigureAwait(false);
        if (columns.Count == 0)
        {
            return $"'{AnyRow}'";
        }

        var values = columns.Select(column => $"CAST({SqlText.Quote(column[4])} AS BINARY)");
        return $"concat('row (', concat_ws(',', {string.Join(", ", values)}), ')')";
    }
}
