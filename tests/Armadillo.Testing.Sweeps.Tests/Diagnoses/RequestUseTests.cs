using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Diagnoses;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

public sealed class RequestUseTests
{
    [Theory]
    [InlineData("UPDATE \"Shop\".\"Users\" AS u SET \"A\" = 'x', b = u.b + 1 WHERE u.\"Id\" = -7", "Update Users [Id=-7] A='x' b")]
    [InlineData("UPDATE `t` SET `a` = 1.5 WHERE `id` = 'k' AND v IS NULL; SELECT ROW_COUNT()", "Update t [id='k'] a=1.5")]
    [InlineData("update t set a = '{\"b\": 1}'::jsonb where id = 1 or id = 2 returning a", "Update t [] a='{\"b\": 1}'")]
    [InlineData("UPDATE t SET a = (SELECT max(a) FROM u WHERE k = 2) WHERE k = 1", "Update t [k=1] a | Read u [k=2]")]
    [InlineData(
        "WITH x AS (UPDATE v SET used = true WHERE code = 'a') INSERT INTO c VALUES (1)", "Update v [code='a'] used=true | Insert c []")]
    [InlineData("INSERT INTO t (a, b) VALUES (1, now()) ON CONFLICT (a) DO UPDATE SET b = 2", "Insert t [] a=1 b")]
    [InlineData("INSERT INTO t (a) VALUES (1), (2)", "Insert t []")]
    [InlineData("DELETE FROM t WHERE id = 3 AND (a = 1 OR a = 2)", "Delete t [id=3]")]
    [InlineData("SELECT 'UPDATE a SET b = 1' FROM t JOIN u ON t.id = u.id WHERE u.id = 1 FOR UPDATE", "Read t [] | Read u []")]
    public void SQL_shows_its_tables_conditions_and_values(string sql, string expected) =>
        Assert.Equal(expected, Describe(SqlUses.Read(sql)));

    [Theory]
    [InlineData("""update a { "_id" : "b" } { "$set" : { "m" : true }, "$inc" : { "n" : 1 } }""", """Update a [_id="b"] m=true n""")]
    [InlineData("""update a { "_id" : 1 } { "_id" : 1, "n" : 5 }""", "Update a [_id=1] _id=1 n=5")]
    [InlineData("""delete a { "n" : { "$gt" : 1 }, "k" : "}" }""", "Delete a []")]
    public void A_command_with_documents_shows_them_too(string text, string expected)
    {
        var request = new WireRequest(1, 1, new RequestPattern("mongo", "", ""), RequestKind.Write)
        {
            Text = text,
            Footprint = new RequestFootprint(["a"], ["a"]) { DependsOnSchema = true },
        };

        Assert.Equal(expected, Describe(RequestUses.List(request)));
    }

    /// <summary>Readers cut the text of a long request at any character.</summary>
    [Fact]
    public void A_statement_that_is_cut_anywhere_is_read_without_an_error()
    {
        const string Sql = "WITH x AS (UPDATE \"v\" SET `u` = E'a\\'b', w = $t$;$t$ WHERE v.k = (1) RETURNING k) "
            + "INSERT INTO s.c (a, \"b\") VALUES (1, '') /* c */; DELETE FROM ONLY t WHERE = AND a.b. = 1";
        var pieces = Enumerable.Range(0, Sql.Length).SelectMany(cut => new[] { Sql[..cut], Sql[cut..] });

        Assert.All(pieces.SelectMany(SqlUses.Read), use => Assert.True(use.IsSql));
    }

    private static string Describe(List<TableUse> uses) => string.Join(" | ", uses.Select(use =>
    {
        var conditions = string.Join(' ', use.Conditions.Select(condition => $"{condition.Key}={condition.Value}"));
        var columns = use.Columns.Select(column => use.Values.TryGetValue(column, out var value) ? $" {column}={value}" : $" {column}");
        return $"{use.Kind} {use.Table} [{conditions}]{string.Concat(columns)}";
    }));
}
