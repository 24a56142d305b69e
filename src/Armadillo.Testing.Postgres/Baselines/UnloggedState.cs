using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a server keeps outside of all tables and catalogs, so that the write-ahead log shows no change of a row for it.</summary>
internal sealed class UnloggedState(SuperuserClient client)
{
    private const string SettingsKind = "the settings of the server";
    private const string LoadTimeKind = "load time";

    /// <summary>Listing the settings is the slowest query of a reset. They change only when the server loads its files.</summary>
    private const string Query = $"""
        SELECT 'the file of ALTER SYSTEM', line
            FROM regexp_split_to_table(pg_read_file('postgresql.auto.conf', 0, 1000000, true), '\n') line WHERE line !~ '^(#|$)'
        UNION ALL SELECT '{LoadTimeKind}', pg_conf_load_time()::text
        UNION ALL SELECT '{SettingsKind}', name || ' = ' || setting FROM pg_settings
            WHERE source = 'configuration file' AND pg_conf_load_time()::text <> $1
        UNION ALL SELECT 'the replication slots', slot_name FROM pg_replication_slots WHERE NOT temporary
        UNION ALL SELECT 'the prepared transactions', gid FROM pg_prepared_xacts
        """;

    private string _loadTime = "";
    private List<(string Kind, string Item)> _settings = [];

    /// <summary>Returns the kind of an item that only one of the two states has; null when they are the same.</summary>
    public static string? FindChangedKind(List<(string Kind, string Item)> before, List<(string Kind, string Item)> after) =>
        after.Except(before).Concat(before.Except(after)).Select(item => item.Kind).FirstOrDefault();

    /// <summary>Returns its items, each with the words for its kind.</summary>
    public async Task<List<(string Kind, string Item)>> ReadAsync(CancellationToken cancellationToken)
    {
        var items = await client.QueryAsync(Query, [_loadTime], row => (Kind: row.GetString(0), Item: row.GetString(1)), cancellationToken)
            .ConfigureAwait(false);
        var loadTime = items.Single(item => item.Kind == LoadTimeKind);
        items.Remove(loadTime);
        if (loadTime.Item == _loadTime)
        {
            return [.. items, .. _settings];
        }

        _loadTime = loadTime.Item;
        _settings = items.FindAll(item => item.Kind == SettingsKind);
        return items;
    }
}
