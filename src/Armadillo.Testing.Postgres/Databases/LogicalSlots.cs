using System.Text.RegularExpressions;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Handles logical replication slots. A slot belongs to one database, is not copied with it, and has a server-wide name.</summary>
internal static partial class LogicalSlots
{
    public const string Advice = "A logical replication slot belongs to one database, and its name is unique on the server. Ask for the "
        + "fixture to use the slot of a migration. With a TestDatabase, create a slot whose name contains that of the database.";

    private static readonly TimeSpan _dropTimeout = TimeSpan.FromSeconds(10);

    public static bool MayExist(Instance server, IReadOnlyDictionary<string, string> settings) =>
        server.Plan.Lease is not null || "logical".Equals(settings.GetValueOrDefault("wal_level"), StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex("replication slot \"[^\"]+\" already exists")]
    public static partial Regex NameConflict();

    /// <summary>Creates the slots of the migrations again in the main database, because nobody can connect to the template.</summary>
    public static Task MoveToMainDatabaseAsync(PostgresAccess access, CancellationToken cancellationToken) => access.ExecuteAsync(
        access.Names.MainDatabase,
        cancellationToken,
        $"""
        DO $$ DECLARE slot record;
        BEGIN
            FOR slot IN SELECT * FROM pg_replication_slots WHERE database = '{access.Names.Template}' AND NOT temporary LOOP
                PERFORM pg_drop_replication_slot(slot.slot_name);
                PERFORM pg_create_logical_replication_slot(slot.slot_name, slot.plugin, false, slot.two_phase);
            END LOOP;
        END $$
        """);

    /// <summary>Returns the permanent slots of the databases with the given OIDs.</summary>
    public static Task<List<LogicalSlot>> ListAsync(
        SuperuserClient client, IEnumerable<uint> databases, CancellationToken cancellationToken) => client.QueryAsync(
        $"""
        SELECT database::text, slot_name::text, NOT active AND confirmed_flush_lsn < pg_current_wal_insert_lsn() FROM pg_replication_slots
        WHERE NOT temporary AND confirmed_flush_lsn IS NOT NULL AND datoid = ANY (ARRAY[{string.Join(", ", databases)}]::oid[])
        """,
        row => new LogicalSlot(row.GetString(0), row.GetString(1), row.GetBoolean(2)),
        cancellationToken);

    /// <summary>Moves the slots that have no consumer to the end of the log.</summary>
    public static async Task SkipChangesAsync(PostgresAccess access, List<LogicalSlot> slots, CancellationToken cancellationToken)
    {
        // A slot advances only as far as the log is flushed, which the commit of the message ensures.
        const string Flush = "SET synchronous_commit = local; SELECT pg_logical_emit_message(true, 'armadillo', '')";
        foreach (var slot in slots.Where(slot => slot.IsBehind))
        {
            var advance = $"SELECT pg_replication_slot_advance({SqlText.Literal(slot.Name)}, pg_current_wal_flush_lsn())";
            try
            {
                await access.ExecuteAsync(slot.Database, cancellationToken, Flush, advance).ConfigureAwait(false);
            }
            catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.ObjectInUse)
            {
                // A consumer has taken it meanwhile.
            }
        }
    }

    /// <summary>Ends the consumers of a used database and drops its slots, so that the next test can use their names.</summary>
    public static async Task DropAsync(SuperuserClient client, string database)
    {
        if (client.Server.State != InstanceState.Running)
        {
            return;
        }

        using var limit = new CancellationTokenSource(_dropTimeout);
        try
        {
            await client.ExecuteAsync([BuildDropStatement(database)], limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NpgsqlException or OperationCanceledException)
        {
            throw new InvalidOperationException($"The replication slots of database {database} could not be dropped: {e.Message}", e);
        }
    }

    /// <summary>
    /// Returns a statement that drops the slots of a database which is about to be dropped. Even FORCE does not drop a database whose slot
    /// is in use. The statement must be sent alone, because it commits.
    /// </summary>
    public static string BuildDropStatement(string database)
    {
        // A consumer would connect again as soon as it is terminated.
        var slots = $"pg_replication_slots WHERE database = {SqlText.Literal(database)}";
        return "DO " + SqlText.Literal($"""
            BEGIN
                IF EXISTS (SELECT FROM {slots}) THEN
                    ALTER DATABASE {PostgresAccess.Quote(database)} ALLOW_CONNECTIONS false;
                    COMMIT;
                    PERFORM pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = {SqlText.Literal(database)};
                    PERFORM pg_drop_replication_slot(slot_name) FROM {slots};
                END IF;
            END
            """);
    }
}

/// <summary>A logical replication slot.</summary>
/// <param name="Database">The name of its database.</param>
/// <param name="Name">Its name.</param>
/// <param name="IsBehind">Whether it may hold changes, and has no consumer.</param>
internal sealed record LogicalSlot(string Database, string Name, bool IsBehind);
