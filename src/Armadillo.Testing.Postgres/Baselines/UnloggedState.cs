using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a server keeps outside of all tables and catalogs, so that the write-ahead log shows no change of a row for it.</summary>
internal sealed class UnloggedState(SuperuserClient client)
{
    /// <summary>No view lists a custom setting such as <c>app.flag</c>, and only a restart undefines one, so any reload counts.</summary>
    public const string ReloadKind = "the loaded configuration";

    private const string SettingsKind = "the settings of the server";
    private const string LoadTimeKind = "load time";

    private const string Query = $"""
        SELECT 'the file of ALTER SYSTEM', line
            FROM regexp_split_to_table(pg_read_file('postgresql.auto.conf', 0, 1000000, true), '\n') line WHERE line !~ '^(#|$)'
        UNION ALL SELECT '{LoadTimeKind}', pg_conf_load_time()::text
        UNION ALL SELECT 'the replication slots', slot_name FROM pg_replication_slots WHERE NOT temporary
        UNION ALL SELECT 'the prepared transactions', gid FROM pg_prepared_xacts
        """;

    /// <summary>The slowest query of a reset, so it runs only when the server has loaded its files again.</summary>
    /// <remarks>The session turns off <c>statement_timeout</c>, which changes its source but not its reset value.</remarks>
    private const string SettingsQuery = $"""
        SELECT '{SettingsKind}', name || ' = ' || reset_val
            FROM pg_settings WHERE source = 'configuration file' OR name = 'statement_timeout'
        UNION ALL SELECT '{ReloadKind}', extract(epoch FROM pg_conf_load_time())::text
            WHERE pg_conf_load_time() > pg_postmaster_start_time()
        """;

    private string _loadTime = "";
    private List<(string Kind, string Item)> _settings = [];

    /// <summary>Returns the kind of an item that only one of the two states has; null when they are the same.</summary>
    public static string? FindChangedKind(List<(string Kind, string Item)> before, List<(string Kind, string Item)> after)
    {
        // A restart forgets a reload that is part of the baseline.
        var removed = before.Except(after).Where(item => item.Kind != ReloadKind);
        return after.Except(before).Concat(removed).Select(item => item.Kind).OrderBy(kind => kind == ReloadKind).FirstOrDefault();
    }

    public static BatchedQuery<(string Kind, string Item)> CreateQuery() => new(Query, static row => (row.GetString(0), row.GetString(1)));

    /// <summary>Returns its items, each with the words for its kind.</summary>
    public async Task<List<(string Kind, string Item)>> ReadAsync(CancellationToken cancellationToken)
    {
        var items = await client.QueryAsync(CreateQuery(), cancellationToken).ConfigureAwait(false);
        return await AddSettingsAsync(items, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes the rows of <see cref="CreateQuery"/> into the result of <see cref="ReadAsync"/>.</summary>
    public async Task<List<(string Kind, string Item)>> AddSettingsAsync(
        List<(string Kind, string Item)> items, CancellationToken cancellationToken)
    {
        var loadTime = items.Single(item => item.Kind == LoadTimeKind);
        items.Remove(loadTime);
        if (loadTime.Item != _loadTime)
        {
            _settings = await ReadSettingsAsync(cancellationToken).ConfigureAwait(false);
            _loadTime = loadTime.Item;
        }

        return [.. items, .. _settings];
    }

    /// <summary>Reads the settings in a new session, which inherits exactly what the server has loaded.</summary>
    /// <remarks>
    /// A session of the client would not do. Its options hide some settings. And an idle session reads the files only at its next
    /// statement, when the test may have changed them back.
    /// </remarks>
    private async Task<List<(string Kind, string Item)>> ReadSettingsAsync(CancellationToken cancellationToken)
    {
        var builder = client.Access.CreateSuperuserBuilder(client.Access.Names.MaintenanceDatabase);
        builder.Pooling = false;

        // Without any option, Npgsql would send those of PGOPTIONS. This one hides no real setting.
        builder.Options = "-c armadillo.purpose=settings";
        var connection = new NpgsqlConnection(builder.ConnectionString);
        await using var closesConnection = connection.ConfigureAwait(false);
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        using var noTimeout = new NpgsqlCommand("SET statement_timeout = 0", connection);
        await noTimeout.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        using var command = new NpgsqlCommand(SettingsQuery, connection);
        return await command.ReadRowsAsync(row => (row.GetString(0), row.GetString(1)), cancellationToken).ConfigureAwait(false);
    }
}
