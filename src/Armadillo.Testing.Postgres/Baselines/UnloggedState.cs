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
        var (loadTime, items) = await QueryAsync(client, _loadTime, cancellationToken).ConfigureAwait(false);
        if (loadTime == _loadTime)
        {
            return [.. items, .. _settings];
        }

        if (_loadTime.Length > 0)
        {
            // An idle session reads the files only at its next statement, and they may have been changed back by then. A new session
            // inherits the settings that the server has really loaded.
            var newSession = new SuperuserClient(client.Server, client.Access);
            await using var closesSession = newSession.ConfigureAwait(false);
            (_, items) = await QueryAsync(newSession, knownLoadTime: "", cancellationToken).ConfigureAwait(false);
        }

        _loadTime = loadTime;
        _settings = items.FindAll(item => item.Kind == SettingsKind);
        return items;
    }

    /// <summary>Reads the state, without the settings if the session has not loaded them again since the known time.</summary>
    private static async Task<(string LoadTime, List<(string Kind, string Item)> Items)> QueryAsync(
        SuperuserClient session, string knownLoadTime, CancellationToken cancellationToken)
    {
        var items = await session
            .QueryAsync(Query, [knownLoadTime], row => (Kind: row.GetString(0), Item: row.GetString(1)), cancellationToken)
            .ConfigureAwait(false);
        var loadTime = items.Single(item => item.Kind == LoadTimeKind);
        items.Remove(loadTime);
        return (loadTime.Item, items);
    }
}
