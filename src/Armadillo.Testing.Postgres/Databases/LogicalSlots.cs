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
