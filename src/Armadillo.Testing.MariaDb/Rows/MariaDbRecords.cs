using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Records;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Records;

/// <summary>Reads the rows of the clients' databases.</summary>
/// <param name="server">The server.</param>
/// <param name="isolated">The only database to read; null for all.</param>
internal sealed class MariaDbRecords(ServerContext server, string? isolated = null) : RecordReader
{
    public override int HighestLimit => int.MaxValue;

    public override ConnectCommand GetConnectCommand()
    {
        var login = Login.Parse(server.Instance.Plan.DirectAccess["connectionString"]);
        var client = ProgramSearch.FindBeside(server.Executable, server.Product.Client) ?? server.Product.Client;
        var port = login.Port.ToString(CultureInfo.InvariantCulture);
        return new ConnectCommand(client, ["--protocol=tcp", "-h", login.Host, "-P", port, "-u", login.User, isolated ?? server.Database])
        {
            Password = ("MYSQL_PWD", login.Password),
        };
    }

    public override async Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var closesSession = session.ConfigureAwait(false);
        var isWanted = isolated is null ? IsOwn(session, "c.table_schema") : $"c.table_schema = {SqlText.Literal(isolated)}";
        var columns = await session.QueryAsync(
            $"""
            SELECT c.table_schema, c.table_name, c.column_name, c.extra, c.data_type, c.column_key
            FROM information_schema.columns c JOIN information_schema.tables t USING (table_schema, table_name)
            WHERE {isWanted} AND t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY c.ordinal_position
            """,
            cancellationToken).ConfigureAwait(false);
        var references = await ReadReferencesAsync(session, cancellationToken).ConfigureAwait(false);
        foreach (var table in columns.GroupBy(column => (Database: column[0], Name: column[1])))
        {
            var (database, name) = table.Key;
            if (!records.Wants(name))
            {
                continue;
            }

            if (server.IsExcluded(database, name))
            {
                records.AddExcluded(name);
                continue;
            }

            var target = records.GetTable(name, isolated is null ? $"{database}.{name}" : name);
            var counted = table.FirstOrDefault(column => column[3].Contains("auto_increment", StringComparison.Ordinal));
            target.SequenceField = counted?[2];
            target.KeyFields = [.. table.Where(column => column[5] == "PRI").Select(column => column[2])];
            if (target.KeyFields.Count == 0 && records.IsComparedAcrossReset)
            {
                // The server shows a unique index without nullable columns as the primary key.
                target.KeyFields = [.. table.Where(column => column[5] == "UNI").Select(column => column[2]).Take(1)];
            }

            references.FindAll(key => (key[0], key[1]) == table.Key).ForEach(key => target.AddReference(key[2], $"{key[3]}.{key[4]}"));

            // The server formats every type, including the dates and decimals that .NET cannot hold.
            var values = table.Select(column => $"CAST({SqlText.Quote(column[2])} AS BINARY) AS {SqlText.Quote(column[2])}");
            var source = $"{SqlText.Quote(database)}.{SqlText.Quote(name)}";
            var query = $"SELECT {string.Join(", ", values)} FROM {source} LIMIT {records.MaxRecords + 1}";
            await session.QueryAsync(query, row => Add(target, row), cancellationToken).ConfigureAwait(false);
            if (records.KeyRanges is { } ranges && records.IsWritten(name) && counted is [.., "int" or "bigint", _])
            {
                await MoveCounterAsync(session, source, counted[2], ranges, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public override async Task<TableGraph?> ReadSchemaAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var closesSession = session.ConfigureAwait(false);
        var tables = await session.QueryAsync(
            $"""
            SELECT table_name, table_type FROM information_schema.tables WHERE {IsOwn(session, "table_schema")};
            SELECT event_object_table, 'trigger' FROM information_schema.triggers WHERE {IsOwn(session, "event_object_schema")}
            """,
            cancellationToken).ConfigureAwait(false);
        var graph = new TableGraph();
        tables.ForEach(table => graph.AddTable(table[0], isPlain: table[1] == "BASE TABLE"));
        foreach (var key in await ReadReferencesAsync(session, cancellationToken).ConfigureAwait(false))
        {
            graph.AddReference(key[1], key[4], cascades: key[5..].Any(rule => rule is not ("RESTRICT" or "NO ACTION")));
        }

        await AddRoutinesAsync(session, graph, cancellationToken).ConfigureAwait(false);
        return graph;
    }

    /// <summary>A trigger cannot run DDL or dynamic SQL, and the server has no notifications, so only routines are read.</summary>
    private static async Task AddRoutinesAsync(SqlSession session, TableGraph graph, CancellationToken cancellationToken)
    {
        var routines = await session.QueryAsync(
            $"""
            SELECT routine_name, coalesce(routine_definition, '') FROM information_schema.routines WHERE {IsOwn(session, "routine_schema")}
            """,
            cancellationToken).ConfigureAwait(false);
        routines.ForEach(routine => graph.AddRoutine(routine[0], routine[1] is "" ? null : routine[1], SqlDialect.Backticks));
    }

    /// <summary>The counter stays where it is if the table has large keys already, or if an open transaction uses it.</summary>
    private static async Task MoveCounterAsync(
        SqlSession session, string table, string column, KeyRanges ranges, CancellationToken cancellationToken)
    {
        var large = await session.QueryAsync(
            FormattableString.Invariant($"SELECT 1 FROM {table} WHERE {SqlText.Quote(column)} >= {KeyRanges.Minimum} LIMIT 1"),
            cancellationToken).ConfigureAwait(false);
        if (large.Count > 0)
        {
            return;
        }

        try
        {
            await session.QueryAsync(
                FormattableString.Invariant($"SET SESSION lock_wait_timeout = 1; ALTER TABLE {table} AUTO_INCREMENT = {ranges.Take()}"),
                cancellationToken).ConfigureAwait(false);
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.LockWaitTimeout)
        {
            // The summary of the sweep names the tables whose new keys are not from a range.
        }
    }

    private static string IsOwn(SqlSession session, string column) => $"{session.Covers(column)} AND {column} NOT IN ('mysql', 'sys')";

    private static Task<List<string[]>> ReadReferencesAsync(SqlSession session, CancellationToken cancellationToken) => session.QueryAsync(
        $"""
        SELECT k.table_schema, k.table_name, k.column_name, k.referenced_table_schema, k.referenced_table_name, r.update_rule, r.delete_rule
        FROM information_schema.key_column_usage k
        JOIN information_schema.referential_constraints r USING (constraint_schema, constraint_name)
        WHERE {IsOwn(session, "k.table_schema")} AND k.referenced_table_name IS NOT NULL
        """,
        cancellationToken);

    /// <summary>Adds each row as it arrives, so that the table can end a read that has become too large.</summary>
    private static RecordTable Add(RecordTable table, MySqlDataReader row)
    {
        var record = new JsonObject();
        for (var index = 0; index < row.FieldCount; index++)
        {
            record[row.GetName(index)] = row.IsDBNull(index) ? null : RecordTable.ToText(row.GetFieldValue<byte[]>(index));
        }

        table.Add(record.ToJsonString());
        return table;
    }
}
