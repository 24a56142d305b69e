using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a server keeps outside of all tables and catalogs, so that the write-ahead log shows no change of a row for it.</summary>
internal static class UnloggedState
{
    private const string Query = """
        SELECT 'the file of ALTER SYSTEM', line
            FROM regexp_split_to_table(pg_read_file('postgresql.auto.conf', 0, 1000000, true), '\n') line WHERE line !~ '^(#|$)'
        UNION ALL SELECT 'the settings of the server', name || ' = ' || setting FROM pg_settings WHERE source = 'configuration file'
        UNION ALL SELECT 'the replication slots', slot_name FROM pg_replication_slots WHERE NOT temporary
        UNION ALL SELECT 'the prepared transactions', gid FROM pg_prepared_xacts
        """;

    /// <summary>Returns its items, each with the words for its kind.</summary>
    public static Task<List<(string Kind, string Item)>> ReadAsync(SuperuserClient client, CancellationToken cancellationToken) =>
        client.QueryAsync(Query, row => (row.GetString(0), row.GetString(1)), cancellationToken);

    /// <summary>Returns the kind of an item that only one of the two states has; null when they are the same.</summary>
    public static string? FindChangedKind(List<(string Kind, string Item)> before, List<(string Kind, string Item)> after) =>
        after.Except(before).Concat(before.Except(after)).Select(item => item.Kind).FirstOrDefault();
}
