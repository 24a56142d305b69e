using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class SqlConversationTests
{
    [Theory]
    [InlineData("SELECT count(*), lower(name)::varchar(10) FROM \"Shop\".\"Users\" u WHERE id IN (1)", "Read SELECT Users")]
    [InlineData("select 'DELETE FROM a; --', $x$ ; UPDATE b $x$ /* a /* nested */ INSERT */ from t -- ; DROP", "Read SELECT t")]
    [InlineData("SELECT * FROM jobs FOR NO KEY UPDATE SKIP LOCKED", "Write SELECT jobs")]
    [InlineData("SELECT pg_advisory_lock(1)", "Write SELECT")]
    [InlineData("SELECT * FROM transport.fetch_messages($1)", "Write ! SELECT fetch_messages()")]
    [InlineData("SELECT make_date(2020, 1, 1), pg_catalog.lower('A'), make_payment(1)", "Write ! SELECT make_payment()")]
    [InlineData("SELECT audit.log('paid')", "Write ! SELECT log()")]
    [InlineData("WITH next AS (SELECT id FROM jobs FOR UPDATE) UPDATE jobs SET taken = true", "Write ! UPDATE jobs")]
    [InlineData("SELECT * INTO copy_17 FROM t", "Write ! SELECT INTO copy_*")]
    [InlineData("CALL settle(3)", "Write ! CALL settle")]
    [InlineData("DO $$ BEGIN DELETE FROM t; END $$", "Write ! DO")]
    [InlineData("BEGIN; DELETE FROM ONLY a; UPDATE b SET c = 1; END", "Write ! COMMIT (DELETE a, UPDATE b)")]
    [InlineData("BEGIN; DELETE FROM a", "Write BEGIN, DELETE a")]
    [InlineData(
        "SET SESSION AUTHORIZATION DEFAULT;RESET ALL;CLOSE ALL;UNLISTEN *;SELECT pg_advisory_unlock_all();DISCARD SEQUENCES;DISCARD TEMP",
        "Session SET, RESET, CLOSE, UNLISTEN, SELECT, DISCARD")]
    [InlineData("SELECT log('info', 'paid')", "Write ! SELECT log()")]
    [InlineData("SELECT jsonb_upsert_order(jsonb_build_object('id', 1))", "Write ! SELECT jsonb_upsert_order()")]
    [InlineData("DISCARD ALL; SET search_path = shop; SAVEPOINT s", "Session DISCARD, SET, SAVEPOINT")]
    public void Statements_are_classified_by_their_words(string sql, string expected) =>
        Assert.Equal(expected, Describe(Read(sql, SqlDialect.DollarQuotes)));

    [Theory]
    [InlineData(@"SELECT 'it\'s; DELETE FROM a', ""; DELETE"" FROM `t` # ; DELETE", "Read SELECT t")]
    [InlineData("/*!40101 REPLACE LOW_PRIORITY INTO shop.`stock` VALUES (1) */", "Write ! REPLACE stock")]
    [InlineData("SELECT 1 INTO @one FROM t LOCK IN SHARE MODE", "Write SELECT t")]
    [InlineData("start transaction with consistent snapshot", "Read BEGIN WITH SNAPSHOT")]
    public void The_dialect_with_backslashes_has_its_own_strings_and_comments(string sql, string expected) =>
        Assert.Equal(expected, Describe(Read(sql, SqlDialect.Backticks)));

    [Fact]
    public void Statements_that_differ_only_in_their_values_have_one_pattern()
    {
        var pattern = Read("SELECT a FROM t WHERE b IN (1, 2) AND c = 'x'", SqlDialect.Backticks).Pattern;

        Assert.Equal(pattern, Read("SELECT a FROM t WHERE b IN (3)  AND c = 'y'", SqlDialect.Backticks).Pattern);
        Assert.NotEqual(pattern, Read("SELECT a FROM t WHERE b IN (1, 2) AND d = 'x'", SqlDialect.Backticks).Pattern);
    }

    [Theory]
    [InlineData("SELECT * FROM a JOIN b ON true", "")]
    [InlineData("SELECT * FROM shop.\"A\" FOR UPDATE", "a")]
    [InlineData("INSERT INTO a (x) SELECT x FROM b ON CONFLICT (x) DO UPDATE SET x = lower('A')", "a")]
    [InlineData("UPDATE a SET x = 1; DELETE FROM b", "a b")]
    [InlineData("INSERT INTO a VALUES (next_number())", null)]
    [InlineData("UPDATE a JOIN b SET b.x = 1", null)]
    [InlineData("CALL settle()", null)]
    public void A_footprint_is_complete_only_if_the_text_names_all_that_is_written(string sql, string? writes)
    {
        var footprint = Read(sql, SqlDialect.DollarQuotes).Footprint!;

        Assert.Equal(writes, footprint.IsComplete ? string.Join(' ', footprint.Writes) : null);
    }

    [Fact]
    public void A_repeated_text_is_read_in_its_own_transaction_and_with_the_details_that_are_needed_then()
    {
        const string Update = "UPDATE a SET x = 'one'";
        var conversation = new SqlConversation(SqlDialect.DollarQuotes) { NeedsDetails = false };

        var requests = Array.ConvertAll([Update, "BEGIN", Update, "COMMIT"], Send);
        conversation.NeedsDetails = true;
        var detailed = Send(Update);

        Assert.Equal(["Write ! UPDATE a", "Session BEGIN", "Write UPDATE a", "Write ! COMMIT (UPDATE a)"], requests.Select(Describe));
        Assert.Equal((Update, "a"), (detailed.Text, string.Join(' ', detailed.Footprint!.Writes)));
        Assert.Equal(requests[0].Pattern, detailed.Pattern);

        ProtocolRequest Send(string sql)
        {
            conversation.AddStatements(sql);
            return conversation.EndRequest();
        }
    }

    private static string Describe(ProtocolRequest request) => $"{request.Kind} {(request.MayHaveEffect ? "! " : "")}{request.Name}";

    private static ProtocolRequest Read(string sql, SqlDialect dialect)
    {
        var conversation = new SqlConversation(dialect);
        conversation.AddStatements(sql);
        return conversation.EndRequest();
    }
}
