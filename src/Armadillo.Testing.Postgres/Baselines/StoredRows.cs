using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The rows of the tables of one database, in files in the text format of COPY, which every type has.</summary>
/// <param name="directory">Where the files are.</param>
/// <param name="restoresRowOrder">Whether large tables are reloaded like small ones.</param>
/// <param name="noteCost">Gets what a part of a reset was spent on, and its time.</param>
internal sealed class StoredRows(string directory, bool restoresRowOrder, Action<string, TimeSpan> noteCost)
{
    /// <summary>Lists the tables with pages, their columns as COPY has them, and whether they can be large. A row takes 28 bytes.</summary>
    private static readonly string _tableQuery = $"""
        SELECT oid, array_to_string(ARRAY(SELECT format('r.%I', attname) FROM pg_attribute
                WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum), ', '),
            pg_relation_size(oid) > {LargeTable.MaxSmallRows * 28}
        FROM pg_class c WHERE relkind = 'r' AND relpersistence <> 't' AND pg_relation_size(oid) > 0
        """;

    private readonly Dictionary<uint, RestoreTable> _tablesWithRows = [];
    private readonly Dictionary<uint, LargeTable> _largeTables = [];

    /// <summary>The small tables with rows whose changes the log does not show: the query for a checksum, and its result.</summary>
    private readonly Dictionary<uint, (string Query, string Checksum)> _checksums = [];

    /// <returns>Why the order of the rows could not be restored; null when nothing is known against it.</returns>
    private delegate Task<string?> RestoreTable(
        NpgsqlConnection connection, ResetTransaction transaction, CancellationToken cancellationToken);

    public List<LargeTable> LargeTables => [.. _largeTables.Values];

    public bool HasRows(Relation table) => _tablesWithRows.ContainsKey(table.Id) || _largeTables.ContainsKey(table.Id);

    /// <param name="connection">Is in a transaction with one snapshot.</param>
    /// <param name="tables">The tables.</param>
    /// <param name="hasLog">Whether the write-ahead log can be read.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task SaveAsync(NpgsqlConnection connection, IEnumerable<Relation> tables, bool hasLog, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(directory);
        var tablesWithPages = (await connection.QueryAsync(
            _tableQuery,
            row => (row.GetFieldValue<uint>(0), (Columns: row.GetString(1), MayBeLarge: row.GetBoolean(2))),
            cancellationToken).ConfigureAwait(false)).ToDictionary();
        var unfollowed = new Dictionary<uint, string>();
        foreach (var table in tables.Where(table => tablesWithPages.ContainsKey(table.Id)))
        {
            var (columns, mayBeLarge) = tablesWithPages[table.Id];
            var isFollowed = hasLog && table.IsLogged;
            if (restoresRowOrder || !mayBeLarge || columns.Length == 0)
            {
                await connection.ExportTableAsync(table.Name, GetPath(table), cancellationToken).ConfigureAwait(false);
            }
            else if (await LargeTable.SaveAsync(connection, table, columns, GetPath(table), isFollowed, cancellationToken)
                .ConfigureAwait(false) is { } large)
            {
                _largeTables[table.Id] = large;
                continue;
            }

            if (new FileInfo(GetPath(table)).Length == 0)
            {
                continue;
            }

            if ((table.IsDecodable || table.HasApproximateIndex) && columns.Length > 0)
            {
                var patched = new PatchedTable(table, columns, GetPath(table));
                await patched.SaveAsync(connection, cancellationToken).ConfigureAwait(false);
                _tablesWithRows[table.Id] = patched.PatchAsync;
            }
            else
            {
                _tablesWithRows[table.Id] = new ReloadedTable(table, GetPath(table)).ReloadAsync;
            }

            if (!isFollowed)
            {
                unfollowed[table.Id] = SelectChecksum(table, columns);
            }
        }

        foreach (var (id, checksum) in await ReadChecksumsAsync(connection, unfollowed.Values, cancellationToken).ConfigureAwait(false))
        {
            _checksums[id] = (unfollowed[id], checksum);
        }
    }

    /// <summary>Finds out how tables get back to the baseline, in the caller's transaction.</summary>
    /// <param name="connection">The database.</param>
    /// <param name="tables">The tables that may have changed.</param>
    /// <param name="isBusy">Whether a table is not locked.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<RowPlan> PlanAsync(
        NpgsqlConnection connection, List<Relation> tables, Func<Relation, bool> isBusy, CancellationToken cancellationToken)
    {
        var queries = tables.Where(table => _checksums.ContainsKey(table.Id)).Select(table => _checksums[table.Id].Query);
        var untouched = (await ReadChecksumsAsync(connection, queries, cancellationToken).ConfigureAwait(false))
            .Where(table => _checksums[table.Id].Checksum == table.Checksum).Select(table => table.Id).ToHashSet();
        var plan = new RowPlan([], []);
        foreach (var table in tables.Where(table => !untouched.Contains(table.Id)))
        {
            if (_largeTables.TryGetValue(table.Id, out var large))
            {
                var start = Stopwatch.GetTimestamp();
                var changes = await large.CompareAsync(connection, !isBusy(table), cancellationToken).ConfigureAwait(false);
                plan.Undone.Add(changes);
                noteCost($"table {table.PlainName} was {(changes.IsScanned ? "scanned" : "compared")}", Stopwatch.GetElapsedTime(start));
            }
            else
            {
                plan.Reloaded.Add(table);
            }
        }

        return plan;
    }

    /// <summary>Puts the rows back, in the caller's transaction. TRUNCATE would make readers wait, or show them no rows.</summary>
    /// <param name="connection">The database.</param>
    /// <param name="transaction">Has locked the tables.</param>
    /// <param name="plan">What is to be done.</param>
    /// <param name="note">Gets what the output of the test should say.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Why the slow path is needed; null when it is not.</returns>
    public async Task<string?> RestoreAsync(
        NpgsqlConnection connection, ResetTransaction transaction, RowPlan plan, Action<string> note, CancellationToken cancellationToken)
    {
        var emptied = plan.Reloaded.Where(table => !_tablesWithRows.ContainsKey(table.Id));
        transaction.Defer(emptied.Select(table => new BatchedStatement($"DELETE FROM ONLY {table.Name}")));
        var refilled = plan.Reloaded.FindAll(table => _tablesWithRows.ContainsKey(table.Id));
        if (refilled.Count == 0 && plan.Undone.Count == 0)
        {
            return null;
        }

        await transaction.FlushAsync(cancellationToken).ConfigureAwait(false);
        string? slowReason = null;
        foreach (var table in refilled)
        {
            var start = Stopwatch.GetTimestamp();
            if (await _tablesWithRows[table.Id](connection, transaction, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                var problem = $"the order of the rows in table {table.PlainName} could not be restored: {reason}";
                if (reason == ResetTransaction.LongReader)
                {
                    slowReason ??= problem;
                }
                else
                {
                    note(problem);
                }
            }

            noteCost($"table {table.PlainName} was reloaded", Stopwatch.GetElapsedTime(start));
        }

        foreach (var changes in plan.Undone)
        {
            var start = Stopwatch.GetTimestamp();
            await changes.Table.UndoAsync(connection, changes, cancellationToken).ConfigureAwait(false);
            noteCost($"the changed rows of table {changes.Table.Table.PlainName} were undone", Stopwatch.GetElapsedTime(start));
        }

        return slowReason;
    }

    /// <summary>The checksum includes the order of the rows, which a reload restores too.</summary>
    private static string SelectChecksum(Relation table, string columns) => $"""
        SELECT {table.Id}::oid, concat(count(*), ' ', sum(hashtextextended(content COLLATE "C", number)))
        FROM (SELECT ROW({columns})::text, row_number() OVER () FROM ONLY {table.Name} r) numbered (content, number)
        """;

    private static async Task<List<(uint Id, string Checksum)>> ReadChecksumsAsync(
        NpgsqlConnection connection, IEnumerable<string> queries, CancellationToken cancellationToken)
    {
        var checksums = new List<(uint Id, string Checksum)>();
        foreach (var some in queries.Chunk(100))
        {
            checksums.AddRange(await connection.QueryAsync(
                string.Join(" UNION ALL ", some), row => (row.GetFieldValue<uint>(0), row.GetString(1)), cancellationToken)
                .ConfigureAwait(false));
        }

        return checksums;
    }

    private string GetPath(Relation table) => Path.Combine(directory, table.Id.ToString(CultureInfo.InvariantCulture));
}

/// <summary>How the tables of a database get back to the baseline.</summary>
/// <param name="Reloaded">The small tables, whose rows get their order back too.</param>
/// <param name="Undone">The changes of the large tables.</param>
internal sealed record RowPlan(List<Relation> Reloaded, List<RowChanges> Undone);
