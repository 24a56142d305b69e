namespace Armadillo.Testing.Postgres.Data;

/// <summary>Queries the objects of a database whose use depends on their owner.</summary>
internal static class OwnedObjects
{
    /// <summary>
    /// Defines <c>objects</c> for the query that follows. <c>is_guarded</c> says that somebody has decided who may use an object.
    /// </summary>
    public const string Definition = """
        WITH objects (catalog, id, name, owner, kind, is_guarded) AS (
            SELECT tableoid, oid, relname::text, relowner, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END,
                relacl IS NOT NULL OR relrowsecurity OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attacl IS NOT NULL)
            FROM pg_class c WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
            UNION ALL SELECT tableoid, oid, proname, proowner, 'ROUTINE', proacl IS NOT NULL OR prosecdef FROM pg_proc WHERE oid >= 16384
            UNION ALL SELECT tableoid, oid, typname, typowner, 'TYPE', typacl IS NOT NULL FROM pg_type WHERE oid >= 16384 AND typisdefined
            UNION ALL SELECT tableoid, oid, nspname, nspowner, 'SCHEMA', nspacl IS NOT NULL FROM pg_namespace WHERE nspname !~ '^pg_'
            UNION ALL SELECT 'pg_largeobject'::regclass::oid, oid, oid::text, lomowner, 'LARGE OBJECT', lomacl IS NOT NULL
            FROM pg_largeobject_metadata)
        """;
}
