using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Idle;

/// <summary>What a table shows of the writes to it during one wait.</summary>
internal sealed class TableSummary
{
    private string? _rowCount;

    /// <summary>The hashes of the rows that have not been written since the first update after the number of rows last changed.</summary>
    private HashSet<string>? _untouchedRows;

    /// <summary>The number of rows, and of those that no update has reached. A heartbeat changes neither.</summary>
    public string Progress => $"{_rowCount} {_untouchedRows?.Count}";

    /// <summary>A value that every write changes.</summary>
    public string Checksum { get; private set; } = "";

    public async Task UpdateAsync(SqlSession session, Table table, CancellationToken cancellationToken)
    {
        var query = $"SELECT count(*), sum(crc32({table.RowHash})) FROM {table.Name.Quoted}";
        var totals = (await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))[0];
        if (totals[0] != _rowCount)
        {
            _untouchedRows = null;
        }
        else if (totals[1] != Checksum)
        {
            var rows = await TableRows.ReadAsync(session, table, withValues: false, cancellationToken).ConfigureAwait(false);
            _untouchedRows ??= [.. rows.Select(row => row.Hash)];
            _untouchedRows.IntersectWith(rows.Select(row => row.Hash));
        }

        (_rowCount, Checksum) = (totals[0], totals[1]);
    }
}
