using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>How the fast path treats the changes of a relation.</summary>
internal enum RelationKind
{
    /// <summary>Its rows are replaced.</summary>
    Table,

    /// <summary>It is set back.</summary>
    Sequence,

    /// <summary>A sequence with an increment other than 1 or -1. Applications reserve blocks of ids with it, so it only advances.</summary>
    BlockSequence,

    /// <summary>It must be unchanged.</summary>
    Catalog,

    /// <summary>Its rows cannot be written, so a change needs the slow path.</summary>
    MaterializedView,

    /// <summary>The spec excludes it from the reset.</summary>
    Excluded,
}

/// <summary>Something in a database that has a file with rows.</summary>
/// <param name="Id">Its OID.</param>
/// <param name="Name">Its quoted name with the schema; for a catalog without.</param>
/// <param name="Kind">What it is.</param>
/// <param name="File">The number of its file, by which the write-ahead log names it. TRUNCATE changes it.</param>
/// <param name="ToastFile">The same for its large values.</param>
/// <param name="IsLogged">Whether its changes are in the write-ahead log.</param>
/// <param name="RunsCodeOnReset">Whether a trigger or rule would act on the reset, as those that are enabled ALWAYS do.</param>
/// <param name="Increment">The increment of a sequence.</param>
internal sealed record Relation(
    uint Id, string Name, RelationKind Kind, uint File, uint? ToastFile, bool IsLogged, bool RunsCodeOnReset, long Increment)
{
    private const string Query = """
        SELECT c.oid, CASE n.nspname WHEN 'pg_catalog' THEN c.relname::text ELSE format('%I.%I', n.nspname, c.relname) END,
            CASE WHEN n.nspname = 'pg_catalog' THEN 'Catalog' WHEN c.relkind = 'm' THEN 'MaterializedView' WHEN c.relkind = 'r' THEN 'Table'
                WHEN s.seqincrement IN (1, -1) OR s.seqcycle THEN 'Sequence' ELSE 'BlockSequence' END,
            pg_relation_filenode(c.oid), pg_relation_filenode(c.reltoastrelid), c.relpersistence = 'p',
            CASE c.relkind WHEN 'S' THEN EXISTS (SELECT FROM pg_event_trigger WHERE evtenabled IN ('A', 'R'))
                ELSE c.oid IN (SELECT tgrelid FROM pg_trigger WHERE tgenabled IN ('A', 'R')
                    UNION ALL SELECT ev_class FROM pg_rewrite WHERE ev_enabled IN ('A', 'R')) END,
            coalesce(s.seqincrement, 0), concat(n.nspname, '.', c.relname),
            array_to_string(ARRAY(SELECT concat_ws(chr(1), o.relname, concat(space.nspname, '.', o.relname))
                FROM pg_class o JOIN pg_namespace space ON space.oid = o.relnamespace
                WHERE n.nspname <> 'pg_catalog' AND o.oid = ANY (ARRAY[c.oid, pg_partition_root(c.oid)::oid] || ARRAY(
                    SELECT refobjid FROM pg_depend WHERE c.relkind = 'S' AND classid = 'pg_class'::regclass AND objid = c.oid
                        AND refclassid = 'pg_class'::regclass AND deptype IN ('a', 'i')))), chr(1)),
            c.oid IN (SELECT indrelid FROM pg_index WHERE indexrelid IN (SELECT oid FROM pg_class WHERE relam IN (
                SELECT oid FROM pg_am WHERE (oid >= 16384 AND amname <> 'bloom')
                    OR (amname = 'gin' AND current_setting('gin_fuzzy_search_limit') <> '0')))),
            c.relpersistence = 'p' AND current_setting('wal_level') = 'logical', coalesce(s.seqcache, 1) > 1
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_sequence s ON s.seqrelid = c.oid
        WHERE c.relkind IN ('r', 'm', 'S') AND c.relpersistence <> 't' AND NOT c.relisshared
        """;

    /// <summary>Its schema and name without quotes, as dumps and people write them.</summary>
    public string PlainName { get; private init; } = "";

    /// <summary>The names by which it can be excluded: its own, and those of the table whose partition or sequence it is.</summary>
    public IReadOnlyList<string> ExclusionNames { get; private init; } = [];

    /// <summary>Whether an index may limit its candidates, among which dead rows count. Any unknown kind of index may.</summary>
    public bool HasApproximateIndex { get; private init; }

    /// <summary>Whether logical replication can see its changes. Most output plugins need no publication for that.</summary>
    public bool IsDecodable { get; private init; }

    /// <summary>Whether it is a sequence of which sessions keep values for later.</summary>
    public bool HasCache { get; private init; }

    /// <summary>Lists the relations of the connection's database.</summary>
    public static Task<List<Relation>> ListAsync(
        NpgsqlConnection connection, ResetExclusions exclusions, CancellationToken cancellationToken) =>
        connection.QueryAsync(Query, row => Read(row, exclusions), cancellationToken);

    public bool HasFileIn(HashSet<uint> files) => files.Contains(File) || (ToastFile is { } toastFile && files.Contains(toastFile));

    private static Relation Read(NpgsqlDataReader row, ResetExclusions exclusions)
    {
        var names = row.GetString(9).Split('\u0001', StringSplitOptions.RemoveEmptyEntries);
        return new Relation(
            row.GetFieldValue<uint>(0),
            row.GetString(1),
            exclusions.Contains(names) ? RelationKind.Excluded : Enum.Parse<RelationKind>(row.GetString(2)),
            row.GetFieldValue<uint>(3),
            row.IsDBNull(4) ? null : row.GetFieldValue<uint>(4),
            row.GetBoolean(5),
            row.GetBoolean(6),
            row.GetInt64(7))
        {
            PlainName = row.GetString(8),
            ExclusionNames = names,
            HasApproximateIndex = row.GetBoolean(10),
            IsDecodable = row.GetBoolean(11),
            HasCache = row.GetBoolean(12),
        };
    }
}
