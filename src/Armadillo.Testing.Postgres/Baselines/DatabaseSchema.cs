using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The catalogs of one database, which the fast path needs unchanged: those of the baseline, and what has been kept since.
/// </summary>
/// <param name="Checksums">The checksum of each catalog.</param>
/// <param name="Rows">A hash of each of their rows; null unless new objects are kept.</param>
internal sealed record DatabaseSchema(Dictionary<string, string> Checksums, HashSet<long>? Rows)
{
    /// <summary>
    /// Finds what is dropped together with a table, view or domain: triggers, rules, policies, indexes, constraints and the like. A
    /// partition counts as a table of its own. An event trigger is a part of the database, for which 0 stands.
    /// </summary>
    private const string PartQuery = """
        SELECT oid, 0::oid FROM pg_class UNION SELECT oid, 0::oid FROM pg_type WHERE typtype = 'd' UNION SELECT 0::oid, 0::oid
        UNION SELECT 0::oid, oid FROM pg_event_trigger
        UNION SELECT refobjid, objid FROM pg_depend
            WHERE deptype = 'a' AND refclassid IN ('pg_class'::regclass, 'pg_type'::regclass)
                AND (classid, objid) NOT IN (SELECT tableoid, oid FROM pg_class WHERE relkind IN ('r', 'p', 'f'))
        """;

    /// <summary>Each owner with each of its parts, and with 0. Empty unless new objects are kept.</summary>
    private HashSet<(uint Owner, uint Part)> Parts { get; init; } = [];

    public static async Task<DatabaseSchema> ReadAsync(
        NpgsqlConnection connection,
        SystemCatalogs catalogs,
        Dictionary<string, string> checksums,
        bool withRows,
        CancellationToken cancellationToken)
    {
        if (!withRows)
        {
            return new DatabaseSchema(checksums, Rows: null);
        }

        var rows = await catalogs.HashRowsAsync(connection, cancellationToken).ConfigureAwait(false);
        var parts = await connection.QueryAsync(
            PartQuery, row => (row.GetFieldValue<uint>(0), row.GetFieldValue<uint>(1)), cancellationToken).ConfigureAwait(false);
        return new DatabaseSchema(checksums, rows) { Parts = [.. parts] };
    }

    /// <summary>
    /// Returns the current schema if it has all objects of this one unchanged, and nothing was attached to them; null if not, or if new
    /// objects are not kept.
    /// </summary>
    public async Task<DatabaseSchema?> TryExtendAsync(
        NpgsqlConnection connection, SystemCatalogs catalogs, CancellationToken cancellationToken)
    {
        if (Rows is null)
        {
            return null;
        }

        var checksums = await catalogs.HashAsync(connection, static _ => true, cancellationToken).ConfigureAwait(false);
        var current = await ReadAsync(connection, catalogs, checksums, withRows: true, cancellationToken).ConfigureAwait(false);
        var hasNewPart = current.Parts.Except(Parts).Any(added => Parts.Contains((added.Owner, 0)));
        return Rows.IsSubsetOf(current.Rows!) && !hasNewPart ? current : null;
    }
}
