using System.Text;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>A trigger that the reset would fire. MariaDB cannot disable one, so it is dropped while its table is locked.</summary>
/// <param name="Table">Its table.</param>
/// <param name="Drop">The statement that drops it.</param>
/// <param name="Create">The statements that create it exactly as it was; <see langword="null"/> when there are none.</param>
internal sealed record SavedTrigger(TableName Table, string Drop, string? Create)
{
    /// <summary>Returns the triggers for <c>INSERT</c> and <c>DELETE</c>, in the order in which they fire.</summary>
    public static async Task<List<SavedTrigger>> ReadAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.QueryAsync(
            $"""
            SELECT trigger_schema, trigger_name, event_object_table, database_collation = default_collation_name, @@sql_mode
            FROM information_schema.triggers JOIN information_schema.schemata ON CAST(schema_name AS BINARY) = trigger_schema
            WHERE event_manipulation <> 'UPDATE' AND {session.Covers("event_object_schema")} ORDER BY action_order
            """,
            cancellationToken).ConfigureAwait(false);
        var triggers = new List<SavedTrigger>();
        foreach (var row in rows)
        {
            var name = new TableName(row[0], row[1]).Quoted;
            var definition = (await session.QueryAsync($"SHOW CREATE TRIGGER {name}", cancellationToken).ConfigureAwait(false))[0];
            var (sqlMode, statement, characterSet, collation) = (definition[1], definition[2], definition[3], definition[4]);

            // MySQL has no EXECUTE IMMEDIATE, and cannot prepare CREATE TRIGGER.
            var isExact = !session.Product.IsMySql && row[3] == "1"
                && (Ascii.IsValid(statement) || characterSet.StartsWith("utf8", StringComparison.Ordinal));
            var create = $"""
                USE {SqlText.Quote(row[0])};
                SET character_set_client = {characterSet}, collation_connection = {collation}, sql_mode = '{sqlMode}';
                EXECUTE IMMEDIATE {SqlText.Literal(Encoding.UTF8.GetBytes(statement))};
                SET NAMES utf8mb4, sql_mode = '{row[4]}';
                USE information_schema
                """;
            triggers.Add(new SavedTrigger(new TableName(row[0], row[2]), $"DROP TRIGGER {name}", isExact ? create : null));
        }

        return triggers;
    }
}
