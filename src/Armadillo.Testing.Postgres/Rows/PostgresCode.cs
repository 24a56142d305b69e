using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Records;
using Npgsql;

namespace Armadillo.Testing.Postgres.Records;

/// <summary>Reads the code that a statement can run without showing it: functions, procedures, triggers, rules and defaults.</summary>
internal static class PostgresCode
{
    /// <summary>
    /// Returns the verb that runs the code, or none for a call; the table or the routine; and the source. A body in the form of the SQL
    /// standard is only in the whole definition. A write to a table also fires the triggers of its partitions.
    /// </summary>
    public const string Query = """
        SELECT NULL, p.proname::text, CASE
            WHEN l.lanname NOT IN ('sql', 'plpgsql') THEN NULL
            WHEN p.prosrc <> '' THEN p.prosrc
            ELSE coalesce(substring(pg_get_functiondef(p.oid) FROM E'\n((?:BEGIN ATOMIC|RETURN ).*)'), '') END
        FROM pg_proc p JOIN pg_language l ON l.oid = p.prolang JOIN pg_namespace n ON n.oid = p.pronamespace
        WHERE l.lanname NOT IN ('c', 'internal') AND n.nspname NOT IN ('pg_catalog', 'information_schema')
        UNION ALL
        SELECT e.verb, c.relname::text, format('SELECT %I()', p.proname)
        FROM pg_trigger t JOIN pg_proc p ON p.oid = t.tgfoid
        JOIN (VALUES (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE'), (32, 'TRUNCATE')) e (flag, verb) ON t.tgtype & e.flag <> 0
        LEFT JOIN pg_inherits i ON i.inhrelid = t.tgrelid JOIN pg_class c ON c.oid IN (t.tgrelid, i.inhparent)
        WHERE NOT t.tgisinternal AND t.tgenabled <> 'D'
        UNION ALL
        SELECT CASE r.ev_type WHEN '2' THEN 'UPDATE' WHEN '3' THEN 'INSERT' ELSE 'DELETE' END, c.relname::text,
            coalesce(substring(pg_get_ruledef(r.oid) FROM E'\\sDO\\s+(?:INSTEAD\\s)?(.*)'), '')
        FROM pg_rewrite r JOIN pg_class c ON c.oid = r.ev_class WHERE r.ev_type <> '1' AND r.ev_enabled <> 'D'
        UNION ALL
        SELECT 'INSERT', c.relname::text, 'SELECT ' || pg_get_expr(d.adbin, d.adrelid)
        FROM pg_attrdef d JOIN pg_class c ON c.oid = d.adrelid WHERE c.relpersistence <> 't'
        """;

    /// <summary>Adds a row of <see cref="Query"/>.</summary>
    public static void Add(TableGraph graph, NpgsqlDataReader row)
    {
        var source = row.GetValue(2) as string;
        if (row.GetValue(0) is string verb)
        {
            graph.AddTrigger(row.GetString(1), verb, source, SqlDialect.DollarQuotes);
        }
        else
        {
            graph.AddRoutine(row.GetString(1), source, SqlDialect.DollarQuotes);
        }
    }
}
