using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Computes checksums of the system catalogs, which hold everything besides the rows of tables. The server names its catalogs and their
/// columns, so that no kind of object can be forgotten, not even that of a later version.
/// </summary>
internal sealed class SystemCatalogs
{
    /// <summary>Leaves out planner statistics, what maintenance commands change, and <c>pg_shdepend</c>, which repeats others.</summary>
    private const string ColumnQuery = """
        SELECT c.relname::text, c.relisshared,
            string_agg(format('quote_nullable(%I::text)', a.attname), ', ' ORDER BY a.attnum),
            coalesce(string_agg(format('%I::oid', a.attname), ', ') FILTER (WHERE a.atttypid IN ('oid'::regtype, 'regproc'::regtype)), '')
        FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
        WHERE c.relnamespace = 'pg_catalog'::regnamespace AND c.relkind = 'r' AND a.attnum > 0
            AND c.relname NOT IN ('pg_statistic', 'pg_statistic_ext_data', 'pg_shdepend')
            AND a.attname NOT IN (
                'relfilenode', 'relpages', 'reltuples', 'relallvisible', 'relallfrozen', 'relfrozenxid', 'relminmxid', 'relhasindex',
                'relhasrules', 'relhastriggers', 'relhassubclass', 'indcheckxmin', 'datfrozenxid', 'datminmxid', 'dathasloginevt',
                'atthasmissing', 'attmissingval')
        GROUP BY c.relname, c.relisshared
        """;

    /// <summary>Temporary objects belong to their session, and an application may make them at any time.</summary>
    private const string TemporaryObjects = """
        WITH RECURSIVE temporary (id) AS (
            SELECT oid FROM pg_namespace WHERE nspname ~ '^pg_(toast_)?temp_'
            UNION SELECT objid FROM pg_depend JOIN temporary ON refobjid = id)
        SELECT id FROM temporary
        """;

    /// <summary>
    /// A transaction ID that is above those of <c>initdb</c>, and below those of all later changes; 0 if the IDs may wrap around.
    /// </summary>
    private const string HorizonQuery = """
        SELECT coalesce(max(datfrozenxid::text::bigint), 0) FROM pg_database
        WHERE datname = 'template0' AND pg_snapshot_xmax(pg_current_snapshot())::text::bigint < 2 ^ 31
        """;

    /// <summary>The catalogs that <c>initdb</c> fills with many rows, of which no maintenance command writes a new version.</summary>
    private static readonly string[] _largeCatalogs =
    [
        "pg_aggregate", "pg_amop", "pg_amproc", "pg_attribute", "pg_collation", "pg_description", "pg_operator", "pg_proc", "pg_rewrite",
        "pg_type",
    ];

    private readonly List<Catalog> _catalogs;
    private readonly long _horizon;

    private SystemCatalogs(List<Catalog> catalogs, long horizon) => (_catalogs, _horizon) = (catalogs, horizon);

    public static async Task<SystemCatalogs> ListAsync(SuperuserClient client, CancellationToken cancellationToken)
    {
        var catalogs = await client.QueryAsync(
            ColumnQuery, row => new Catalog(row.GetString(0), row.GetBoolean(1), row.GetString(2), row.GetString(3)), cancellationToken)
            .ConfigureAwait(false);
        var horizon = await client.QueryAsync(HorizonQuery, row => row.GetInt64(0), cancellationToken).ConfigureAwait(false);
        return new SystemCatalogs(catalogs, horizon[0]);
    }

    /// <summary>Returns the names of the catalogs whose checksums differ from those of the baseline; null when none does.</summary>
    public static string? FindChanged(Dictionary<string, string> baseline, Dictionary<string, string> current) =>
        current.Where(entry => baseline[entry.Key] != entry.Value).Select(entry => entry.Key).Order(StringComparer.Ordinal).ToList()
            is [_, ..] names ? string.Join(", ", names) : null;

    /// <summary>Returns the checksums of catalogs of the connection's database, by their names.</summary>
    public async Task<Dictionary<string, string>> HashAsync(
        NpgsqlConnection connection, Func<string, bool> isWanted, CancellationToken cancellationToken) =>
        _catalogs.FindAll(catalog => !catalog.IsShared && isWanted(catalog.Name)) is [_, ..] catalogs
            ? (await connection.QueryAsync(BuildQuery(catalogs, TemporaryObjects), Read, cancellationToken).ConfigureAwait(false))
                .ToDictionary()
            : [];

    /// <summary>
    /// Returns for each catalog of the connection's database a hash of where its rows are, and of the transactions that wrote them. The
    /// server changes a row in place only in columns that the checksums leave out.
    /// </summary>
    public async Task<Dictionary<string, string>> HashRowVersionsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var parts = _catalogs.Where(catalog => !catalog.IsShared).Select(catalog =>
            $"""
            SELECT '{catalog.Name}', concat(count(*), ' ', sum(hashtidextended(ctid, xmin::text::bigint))) FROM pg_catalog.{catalog.Name}
            """);
        return (await connection.QueryAsync(string.Join(" UNION ALL ", parts), Read, cancellationToken).ConfigureAwait(false))
            .ToDictionary();
    }

    /// <summary>
    /// Returns a hash of each row of the catalogs of the connection's database, which shows whether rows were only added.
    /// </summary>
    public async Task<HashSet<long>> HashRowsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var parts = _catalogs.Where(catalog => !catalog.IsShared).Select(catalog =>
            $"""
            SELECT hashtextextended(concat('{catalog.Name}', {catalog.Columns}) COLLATE "C", 0)
            FROM pg_catalog.{catalog.Name} WHERE NOT ARRAY[{catalog.IdColumns}]::oid[] && (SELECT ids FROM ignored)
            """);
        var query = $"WITH ignored AS MATERIALIZED (SELECT ARRAY({TemporaryObjects}) AS ids) {string.Join(" UNION ALL ", parts)}";
        return [.. await connection.QueryAsync(query, row => row.GetInt64(0), cancellationToken).ConfigureAwait(false)];
    }

    /// <summary>Returns the checksums of the catalogs that all databases share, by their names.</summary>
    /// <param name="client">The server.</param>
    /// <param name="ignoredObjects">A query for the OIDs of objects whose rows are left out.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<Dictionary<string, string>> HashSharedAsync(
        SuperuserClient client, string ignoredObjects, CancellationToken cancellationToken) =>
        (await client.QueryAsync(BuildQuery(_catalogs.Where(catalog => catalog.IsShared), ignoredObjects), Read, cancellationToken)
            .ConfigureAwait(false)).ToDictionary();

    private static KeyValuePair<string, string> Read(NpgsqlDataReader row) => new(row.GetString(0), row.GetString(1));

    private string BuildQuery(IEnumerable<Catalog> catalogs, string ignoredObjects) =>
        $"WITH ignored AS MATERIALIZED (SELECT ARRAY({ignoredObjects}) AS ids) " + string.Join(" UNION ALL ", catalogs.Select(catalog =>
            $"""
            SELECT '{catalog.Name}', concat(
                count(*), ' ', sum(hashtextextended(concat({catalog.Columns}) COLLATE "C", 0)){SkipOldRows(catalog)})
            FROM pg_catalog.{catalog.Name} WHERE NOT ARRAY[{catalog.IdColumns}]::oid[] && (SELECT ids FROM ignored)
            """));

    /// <summary>Counting the rows below the horizon is enough: they can disappear, and an update writes a newer row.</summary>
    private string SkipOldRows(Catalog catalog) =>
        _largeCatalogs.Contains(catalog.Name) ? $" FILTER (WHERE xmin::text::bigint >= {_horizon})" : "";

    private sealed record Catalog(string Name, bool IsShared, string Columns, string IdColumns);
}
