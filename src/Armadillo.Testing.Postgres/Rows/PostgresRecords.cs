using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Records;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Reads the rows of the databases that a reset covers, as the server writes them in JSON.</summary>
/// <param name="server">The server.</param>
/// <param name="isolated">The only database to read; null for those that a reset covers.</param>
internal sealed class PostgresRecords(PostgresServer server, TestDatabase? isolated = null) : RecordReader
{
    /// <summary>The sequence of a table is that of its key, or else of its first column with one.</summary>
    private const string TableQuery = """
        SELECT c.oid::regclass::text, n.nspname::text, c.relname::text, c.relkind = 'r',
            c.relkind = 'r' AND NOT c.relhasrules AND NOT c.relrowsecurity AND NOT c.relhassubclass
                AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = c.oid)
                AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal),
            (SELECT a.attname::text FROM pg_attribute a LEFT JOIN pg_attrdef d ON (d.adrelid, d.adnum) = (a.attrelid, a.attnum)
             WHERE a.attrelid = c.oid AND (a.attidentity <> '' OR pg_get_expr(d.adbin, d.adrelid) LIKE 'nextval%')
             ORDER BY a.attnum LIMIT 1),
            ARRAY(SELECT a.attname::text FROM pg_index i JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (i.indkey)
                WHERE i.indrelid = c.oid AND i.indisprimary ORDER BY a.attnum),
            (SELECT array_agg(a.attname::text ORDER BY a.attnum)
             FROM pg_index i JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])
             WHERE i.indrelid = c.oid AND i.indisunique AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL
             GROUP BY i.indexrelid, i.indisprimary
             ORDER BY i.indisprimary DESC, bool_and(a.attnotnull) DESC, count(*), min(a.attnum) LIMIT 1)
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND c.relpersistence <> 't' AND n.nspname NOT IN ('pg_catalog', 'information_schema')
        """;

    private const string ReferenceQuery = """
        SELECT k.conrelid::regclass::text, k.confrelid::regclass::text, a.attname::text,
            k.confdeltype NOT IN ('a', 'r') OR k.confupdtype NOT IN ('a', 'r')
        FROM pg_constraint k JOIN pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey) WHERE k.contype = 'f'
        """;

    public override int HighestLimit => int.MaxValue;

    private IEnumerable<string> Databases => isolated is null ? ResetDatabases : [isolated.Name];

    private IEnumerable<string> ResetDatabases => server.Instances.All.Concat<PostgresDatabase>(server.KeptDatabases)
        .Concat(server.GetCreatedDatabases(Kits.ResourceOwner.Current?.Test)).Concat(server.SweptDatabases)
        .Append(server.Queue.MainDatabase).Select(database => database.Name).Distinct();

    public override ConnectCommand GetConnectCommand()
    {
        var database = (isolated ?? server.Queue.MainDatabase).Owner;
        var client = server.Installation?.GetPath("psql") is { } path && File.Exists(path) ? path : "psql";
        var port = server.Access.Port.ToString(CultureInfo.InvariantCulture);
        return new ConnectCommand(client, ["-h", database.Host, "-p", port, "-U", database.User, "-d", database.Name])
        {
            Password = ("PGPASSWORD", database.Password),
        };
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        foreach (var database in Databases)
        {
            // Without a data source of our own, Npgsql would keep one for the database of each test until the process ends.
            using var source = isolated is null ? null : NpgsqlDataSource.Create(server.Access.CreateResetBuilder(database));
            var lent = source is null
                ? await server.KeptConnections.BorrowAsync(database, cancellationToken).ConfigureAwait(false)
                : new LentConnection(owner: null, database, await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false));
            await using var returnsConnection = lent.ConfigureAwait(false);
            var connection = lent.Connection;
            var (all, references) = await ReadCatalogAsync(connection, !records.IsComparedAcrossReset, cancellationToken)
                .ConfigureAwait(false);
            var tables = all.Values.Where(table => table.HasRows && records.Wants(table.Name)).ToList();
            tables.FindAll(IsExcluded).ForEach(table => records.AddExcluded(table.Name));
            tables.RemoveAll(IsExcluded);
            await MovableSequences.MoveAsync(connection, records, server.Exclusions, cancellationToken).ConfigureAwait(false);
            var targets = tables.ConvertAll(table => records.GetTable(table.Name, Qualify(table)));
            foreach (var (table, target) in tables.Zip(targets))
            {
                target.SequenceField = table.SequenceColumn;
                target.KeyFields = records.IsComparedAcrossReset ? table.UniqueColumns : table.KeyColumns;
                foreach (var reference in references.Where(reference => reference.Child == table))
                {
                    target.AddReference(reference.Column, Qualify(reference.Parent));
                }
            }

            if (records.IsComparedAcrossReset && tables.Count > 0)
            {
                await ReadLargeTablesAsync(connection, tables, targets, records.MaxRecords, cancellationToken).ConfigureAwait(false);
            }

            // One statement sees all tables at the same moment.
            var selects = tables.Select((table, index) =>
                $"(SELECT {index}, to_jsonb(whole_row.*)::text FROM ONLY {table.Sql} whole_row LIMIT {records.MaxRecords + 1})");
            await QueryAsync(
                connection, string.Join(" UNION ALL ", selects), row => targets[row.GetInt32(0)].Add(row.GetString(1)), cancellationToken)
                .ConfigureAwait(false);
            lent.Complete();

            string Qualify(Table table) => isolated is null ? $"{database}.{table.Schema}.{table.Name}" : $"{table.Schema}.{table.Name}";
        }
    }

    public override async Task<TableGraph?> ReadSchemaAsync(CancellationToken cancellationToken)
    {
        var graph = new TableGraph();
        foreach (var database in Databases)
        {
            var lent = await server.KeptConnections.BorrowAsync(database, cancellationToken).ConfigureAwait(false);
            await using var returnsConnection = lent.ConfigureAwait(false);
            var connection = lent.Connection;
            var (tables, references) = await ReadCatalogAsync(connection, withReferences: true, cancellationToken).ConfigureAwait(false);
            tables.Values.ToList().ForEach(table => graph.AddTable(table.Name, table.IsPlain));
            references.ForEach(reference => graph.AddReference(reference.Child.Name, reference.Parent.Name, reference.Cascades));
            await QueryAsync(connection, PostgresCode.Query, row => PostgresCode.Add(graph, row), cancellationToken).ConfigureAwait(false);
            lent.Complete();
        }

        return graph;
    }

    private bool IsExcluded(Table table) => server.Exclusions.Contains(table.Name, $"{table.Schema}.{table.Name}");

    /// <summary>Takes the tables that it has read off both lists. Its transaction ends when the connection is returned.</summary>
    private static async Task ReadLargeTablesAsync(
        NpgsqlConnection connection, List<Table> tables, List<RecordTable> targets, int maxRows, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync(["BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", "SET LOCAL jit = off"], cancellationToken)
            .ConfigureAwait(false);
        var parts = new TableParts(connection);
        foreach (var large in await parts.FindLargeAsync(tables.Select(table => table.Sql), cancellationToken).ConfigureAwait(false))
        {
            var index = tables.FindIndex(table => table.Sql == large);
            await parts.ReadAsync(large, targets[index], maxRows, cancellationToken).ConfigureAwait(false);
            tables.RemoveAt(index);
            targets.RemoveAt(index);
        }
    }

    private static async Task<(Dictionary<string, Table> Tables, List<Reference> References)> ReadCatalogAsync(
        NpgsqlConnection connection, bool withReferences, CancellationToken cancellationToken)
    {
        var (tables, references) = (new Dictionary<string, Table>(), new List<Reference>());
        await QueryAsync(connection, TableQuery, AddTable, cancellationToken).ConfigureAwait(false);
        if (withReferences)
        {
            await QueryAsync(connection, ReferenceQuery, AddReference, cancellationToken).ConfigureAwait(false);
        }

        return (tables, references);

        void AddTable(NpgsqlDataReader row) => tables[row.GetString(0)] =
            new Table(
                row.GetString(0), row.GetString(1), row.GetString(2), row.GetBoolean(3), row.GetBoolean(4), row.GetValue(5) as string)
            {
                KeyColumns = row.GetFieldValue<string[]>(6),
                UniqueColumns = row.GetValue(7) as string[] ?? [],
            };

        void AddReference(NpgsqlDataReader row)
        {
            if (tables.TryGetValue(row.GetString(0), out var child) && tables.TryGetValue(row.GetString(1), out var parent))
            {
                references.Add(new Reference(child, parent, row.GetString(2), row.GetBoolean(3)));
            }
        }
    }

    private static async Task QueryAsync(
        NpgsqlConnection connection, string sql, Action<NpgsqlDataReader> readRow, CancellationToken cancellationToken)
    {
        if (sql.Length == 0)
        {
            return;
        }

        using var command = new NpgsqlCommand(sql, connection);

        // Planning takes longer than the query does. The server plans it again when the schema has changed.
        await command.PrepareAsync(cancellationToken).ConfigureAwait(false);
        await command.ForEachRowAsync(readRow, cancellationToken).ConfigureAwait(false);
    }

    private sealed record Table(string Sql, string Schema, string Name, bool HasRows, bool IsPlain, string? SequenceColumn)
    {
        public string[] KeyColumns { get; init; } = [];

        /// <summary>Those of the primary key, or else of the best unique index.</summary>
        public string[] UniqueColumns { get; init; } = [];
    }

    private sealed record Reference(Table Child, Table Parent, string Column, bool Cascades);
}
