using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class SqlEffectTests
{
    [Theory]
    [InlineData("INSERT INTO t VALUES (1); create schema acme; CREATE UNIQUE INDEX i ON t (a)", "CREATE SCHEMA, CREATE INDEX")]
    [InlineData("ALTER ROLE ann PASSWORD 'secret'; GRANT ALL ON t TO ann; REVOKE ALL ON t FROM ann", "ALTER ROLE, GRANT, REVOKE")]
    [InlineData("COMMENT ON TABLE t IS 'x'; REFRESH MATERIALIZED VIEW v", "COMMENT, REFRESH MATERIALIZED VIEW")]
    [InlineData("SELECT * INTO copy FROM t", "SELECT INTO")]
    [InlineData("SELECT setval('s', 1), pg_catalog.lo_unlink(7)", "setval(), lo_unlink()")]
    [InlineData("NOTIFY Jobs_17, 'secret'", "NOTIFY jobs_*")]
    [InlineData("UPDATE t SET a = 1 RETURNING pg_notify('paid', a::text), pg_notify($1, 'x')", "NOTIFY paid, NOTIFY")]
    [InlineData("SELECT pg_notify('user_' || name, '') FROM t", "NOTIFY")]
    [InlineData("DO $$ BEGIN IF NOT EXISTS (SELECT 1) THEN CREATE SCHEMA a; ELSE NOTIFY b; END IF; END $$", "CREATE SCHEMA, NOTIFY b")]
    [InlineData("DO 'BEGIN PERFORM pg_notify(''a'', ''''); END'", "NOTIFY a")]
    [InlineData("DO $x$ BEGIN <<l>> FOR i IN 1..2 LOOP EXECUTE format('DROP TABLE %I', i); END LOOP; END $x$", "dynamic SQL")]
    [InlineData("DO $$ BEGIN DROP TABLE t", "DROP TABLE")]
    [InlineData("PREPARE p AS SELECT pg_notify('a', $1); EXECUTE p('x')", "NOTIFY a")]
    [InlineData("CREATE TEMP TABLE a (b int); DROP TABLE a, t", "DROP TABLE")]
    [InlineData("PREPARE p AS SELECT pg_notify('a', $1); PREPARE q AS DELETE FROM t; EXECUTE q", "")]
    [InlineData("DROP TABLE IF EXISTS a; CREATE TEMP TABLE a (b int); CREATE INDEX i ON a (b); DROP INDEX i; ALTER TABLE a ADD c int", "")]
    [InlineData("SELECT * INTO TEMP a FROM t; DROP TABLE a; CREATE TABLE pg_temp.b (c int)", "")]
    [InlineData("DO $$ DECLARE comment int; BEGIN SELECT 1 INTO comment; notify := 1; IF true THEN DELETE FROM t; END IF; END $$", "")]
    [InlineData("SELECT CASE WHEN a THEN notify ELSE comment END, 'NOTIFY a; pg_notify(1)' FROM t -- ; DROP TABLE t", "")]
    [InlineData("WITH a AS (INSERT INTO t VALUES (nextval('s')) RETURNING 1) SELECT pg_advisory_xact_lock(1), lo_get(7) FROM a", "")]
    [InlineData("TRUNCATE t; LISTEN a; ANALYZE t; DISCARD ALL; SET search_path = a; EXPLAIN SELECT pg_notify('a', '')", "")]
    public void Effects_without_rows_are_found_in_the_text(string sql, string expected) =>
        Assert.Equal(expected, string.Join(", ", Read(sql, SqlDialect.DollarQuotes).EffectsWithoutRows));

    [Theory]
    [InlineData("CREATE OR REPLACE TABLE `a` (b int); RENAME TABLE a TO b", "CREATE TABLE, RENAME TABLE")]
    [InlineData("PREPARE s FROM 'DROP TABLE a'; EXECUTE s", "DROP TABLE")]
    [InlineData("PREPARE s FROM @sql; EXECUTE s", "dynamic SQL")]
    [InlineData("BEGIN NOT ATOMIC work: WHILE a DO EXECUTE IMMEDIATE 'CREATE USER ann'; END WHILE; END", "CREATE USER")]
    [InlineData("SELECT 1 INTO OUTFILE 'a'", "SELECT INTO OUTFILE")]
    [InlineData("PREPARE s FROM 'DELETE FROM a'; EXECUTE s; DROP PREPARE s; SELECT 1 INTO @a; DO get_lock('a', 1)", "")]
    [InlineData("CREATE TEMPORARY TABLE a (b int); DROP TABLE a; DROP TEMPORARY TABLE IF EXISTS c", "")]
    public void The_dialect_with_backslashes_has_its_own_effects(string sql, string expected) =>
        Assert.Equal(expected, string.Join(", ", Read(sql, SqlDialect.Backticks).EffectsWithoutRows));

    [Fact]
    public void Only_a_request_of_the_action_that_may_have_arrived_is_an_effect()
    {
        var unanswered = Transcript.Log(Read("NOTIFY a", SqlDialect.DollarQuotes), response: null);

        Assert.Equal([new RowlessEffect("NOTIFY a", "db")], RowlessEffects.Find([unanswered], _ => []));
        Assert.Empty(RowlessEffects.Find(
            [
                unanswered with { Fate = RequestFate.NeverArrived },
                unanswered with { WasDuringCheck = true },
                unanswered with { FollowsRestart = true },
            ],
            _ => []));
    }

    private static ProtocolRequest Read(string sql, SqlDialect dialect)
    {
        var conversation = new SqlConversation(dialect);
        conversation.AddStatements(sql);
        return conversation.EndRequest();
    }
}
