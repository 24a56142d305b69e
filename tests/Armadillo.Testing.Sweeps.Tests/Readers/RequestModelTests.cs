using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class RequestModelTests
{
    [Theory]
    [InlineData("-- tag 7\nSELECT a\n  FROM t WHERE b = -1.5e3 AND c = E'x' AND d = $1", "SELECT a FROM t WHERE b = ? AND c = ? AND d = ?")]
    [InlineData("SELECT a FROM t WHERE b IN (1, 2, $1) AND c IS NULL", "SELECT a FROM t WHERE b IN (?) AND c IS NULL")]
    [InlineData("SELECT ARRAY['a'::text,'b'::text], f(1, 2)", "SELECT ARRAY[?::text], f(?, ?)")]
    [InlineData("INSERT INTO t VALUES (1, NULL), (2, true) RETURNING a, b", "INSERT INTO t VALUES (?, ?) RETURNING a, b")]
    [InlineData("DROP TABLE tmp_0f8fad5bd9cb469fa16570867728950e", "DROP TABLE tmp_*")]
    [InlineData("DO $$ BEGIN PERFORM 'secret'; END $$", "DO ?")]
    [InlineData("SELECT 1 IN (", "SELECT ? IN (")]
    public void The_shape_of_a_statement_has_no_values(string sql, string shape) =>
        Assert.Equal(shape, SqlShape.Write(sql, SqlDialect.DollarQuotes, database: null).Text);

    [Theory]
    [InlineData("error 40001", "40001", null, null)]
    [InlineData("0 documents", null, 0L, null)]
    [InlineData("17", null, null, 17L)]
    [InlineData("ok", null, null, null)]
    public void A_response_gets_its_default_outcome_from_its_text(string text, string? error, long? rows, long? number)
    {
        var response = new ProtocolResponse(text);

        Assert.Equal((error, rows, number), (response.ErrorCode, response.RowCount, response.Number));
    }

    [Theory]
    [InlineData("SELECT * FROM a LEFT JOIN (b CROSS JOIN c) USING (id)", "a b c")]
    [InlineData("SELECT * FROM ((s.a JOIN b ON true) JOIN (c, d) ON true), e", "a b c d e")]
    [InlineData("SELECT STRAIGHT_JOIN x FROM a STRAIGHT_JOIN b ON true", "a b")]
    [InlineData("SELECT * FROM (SELECT x, y FROM a) q, ((SELECT 1) UNION SELECT z, w FROM b) r, (VALUES (1), (2)) v", "a b")]
    [InlineData("DELETE FROM z USING (a JOIN b USING (id))", "a b")]
    [InlineData("UPDATE z JOIN (a JOIN b ON true) ON true SET z.n = 1", "a b")]
    public void The_tables_of_nested_joins_are_read(string sql, string tables) => Assert.Equal(
        tables.Split(' '),
        Read(sql).Statements[0].Tables.Where(access => access.Kind == TableAccessKind.Read).Select(access => access.Table).Order());

    [Theory]
    [InlineData("TRUNCATE a, b", "a b")]
    [InlineData("UPDATE a x JOIN b y ON x.id = y.id SET y.n = 1", "b")]
    [InlineData("DELETE y FROM a x JOIN b y ON x.id = y.id", "b")]
    [InlineData("LOAD DATA LOCAL INFILE 'f' INTO TABLE a", "a")]
    [InlineData("WITH gone AS (DELETE FROM a RETURNING id) INSERT INTO b SELECT id FROM gone", "a b")]
    public void Statements_footprints_and_triggers_agree_on_the_written_tables(string sql, string tables)
    {
        var request = Read(sql);

        var written = request.Statements[0].Tables.Where(access => access.Kind != TableAccessKind.Read);
        Assert.Equal(tables.Split(' '), written.Select(access => access.Table));
        Assert.Equal(tables.Split(' '), request.Footprint!.Writes);
        Assert.Equal(tables.Split(' '), request.SqlEntries.Where(entry => entry.Verb != SqlEntry.Call).Select(entry => entry.Name));
    }

    [Fact]
    public void Requests_that_differ_only_after_their_shown_text_are_told_apart()
    {
        Assert.Equal(Select(1).Text, Select(2).Text);
        Assert.Equal(Select(1).GetDigest(), Select(1).GetDigest());
        Assert.NotEqual(Select(1).GetDigest(), Select(2).GetDigest());

        static WireRequest Select(int id) => Transcript.Describe(Read($"SELECT {new string('c', 3000)} FROM t WHERE id = {id}"));
    }

    private static ProtocolRequest Read(string sql)
    {
        var conversation = new SqlConversation(SqlDialect.Backticks);
        conversation.AddStatements(sql);
        return conversation.EndRequest();
    }
}
