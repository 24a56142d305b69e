using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The rows of the tables of one database, in files in the text format of COPY, which every type has.</summary>
internal sealed class StoredRows(string directory)
{
    private readonly HashSet<uint> _tablesWithRows = [];

    public async Task SaveAsync(NpgsqlConnection connection, IEnumerable<Relation> tables, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(directory);
        var tablesWithPages = (await connection.QueryAsync(
            "SELECT oid FROM pg_class WHERE relkind = 'r' AND relpersistence <> 't' AND pg_relation_size(oid) > 0",
            row => row.GetFieldValue<uint>(0),
            cancellationToken).ConfigureAwait(false)).ToHashSet();
        foreach (var table in tables.Where(table => tablesWithPages.Contains(table.Id)))
        {
            // The streams below Npgsql's reader and writer, because a decoder would drop a leading U+FEFF.
            using var rows = await connection.BeginExportAsync($"COPY {table.Name} TO STDOUT", cancellationToken).ConfigureAwait(false);
            using var file = File.Create(GetPath(table));
            await rows.BaseStream.CopyToAsync(file, cancellationToken).ConfigureAwait(false);
            if (file.Length > 0)
            {
                _tablesWithRows.Add(table.Id);
            }
        }
    }

    /// <summary>Replaces the rows of tables, in the caller's transaction. TRUNCATE would make readers wait, or show them no rows.</summary>
    /// <param name="connection">The database.</param>
    /// <param name="first">Statements that run before that, without a round trip of their own.</param>
    /// <param name="tables">The tables.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task RestoreAsync(
        NpgsqlConnection connection, IEnumerable<string> first, IReadOnlyList<Relation> tables, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync([.. first, .. tables.Select(table => $"DELETE FROM ONLY {table.Name}")], cancellationToken)
            .ConfigureAwait(false);
        foreach (var table in tables.Where(table => _tablesWithRows.Contains(table.Id)))
        {
            using var file = File.OpenRead(GetPath(table));
            var rows = await connection.BeginImportAsync($"COPY {table.Name} FROM STDIN", cancellationToken).ConfigureAwait(false);
            await using (rows.ConfigureAwait(false))
            {
                await file.CopyToAsync(rows.BaseStream, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private string GetPath(Relation table) => Path.Combine(directory, table.Id.ToString(CultureInfo.InvariantCulture));
}
