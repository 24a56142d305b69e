namespace Armadillo.ArangodEmulator.Tests.Queries;

[Collection(QueryServer.Collection)]
[Trait("Server", "Any")]
public sealed class LanguageTests(QueryServer server)
{
    [Theory]
    [InlineData("[1 ? 'a' : 'b', 0 ?: 5, null || 'x', 1 && 2, NOT 0]", "['a',5,'x',2,true]")]
    [InlineData("[1 + '2', 'a' + 1, [3] * 2, 7 % 4, -'2', 0x10 + 0b11]", "[3,1,6,3,-2,19]")]
    [InlineData("[null < false, true < 0, 9 < '', 'z' < [], [9] < {}, [1] < [1, 0]]", "[true,true,true,true,true,true]")]
    [InlineData("['abc' LIKE 'a_c', 'abc' NOT LIKE '%b', 'abc' =~ '^a.c$', 'abc' !~ 'b', 2 NOT IN [1]]", "[true,true,true,false,true]")]
    [InlineData("[[1, 2] ALL > 0, [1, 2] ANY == 3, [] NONE IN [1], [1, 2, 3] AT LEAST (2) > 1]", "[true,false,true,true]")]
    [InlineData("[5 IN 1..1e12, 5 IN 9..5, 1.5 IN 1..2, '1' IN 1..2, 0 NOT IN 1..1e12]", "[true,true,false,false,true]")]
    [InlineData("[{} == { a: null }, COUNT_DISTINCT([{}, { a: null }, { b: null }, {}]), UNIQUE([[], [null]])]", "[true,3,[[],[null]]]")]
    [InlineData("(FOR o IN [{}, { a: null }, {}] RETURN DISTINCT o)", "[{},{'a':null}]")]
    [InlineData("[[1, 2, 3][-1], { a: 1 }['a'], [1][5], (null).a.b]", "[3,1,null,null]")]
    [InlineData("[{ a: [1, 2] }, { a: [3] }][*].a[**]", "[1,2,3]")]
    [InlineData("(1..9)[* FILTER CURRENT % 2 == 1 LIMIT 1, 2 RETURN CURRENT * 10]", "[30,50]")]
    [InlineData("[[1, 2][? 1 FILTER CURRENT > 1], [1, 2][? ALL FILTER CURRENT > 1], [][?]]", "[true,false,false]")]
    [InlineData("{ [CONCAT('a', 1)]: 1, `for`: 2 /* comment */, }", "{'a1':1,'for':2}")]
    [InlineData("SORTED(['b', 'B', 'a', 'A', '_', '1'])", "['1','A','B','_','a','b']")]
    [InlineData("[FLATTEN([1, [2, [3]]]), SLICE([1, 2, 3], -2, 1), NTH([1], 3), POSITION([4, 5], 5, true)]", "[[1,2,[3]],[2],null,1]")]
    [InlineData("[MERGE_RECURSIVE({ a: { b: 1 } }, { a: { c: 2 } }), ZIP(['a'], [1])]", "[{'a':{'b':1,'c':2}},{'a':1}]")]
    [InlineData("[SUBSTRING('häuser', 1, 2), SPLIT('a-b-c', '-', 2), TRIM(' a '), LEFT('abc', 9)]", "['äu',['a','b'],'a','abc']")]
    [InlineData("[REGEX_REPLACE('a1b22', '([0-9]+)', '<$1>'), REGEX_MATCHES('ab', '(a)(b)')]", "['a<1>b<22>',['ab','a','b']]")]
    [InlineData("[MD5('foobar'), TO_BASE64('a'), ENCODE_URI_COMPONENT('a b')]", "['3858f62230ac3c915f300c664312c63f','YQ==','a%20b']")]
    [InlineData("[MEDIAN([1, 2, 3, 4]), PRODUCT([2, 3]), BIT_AND(13, 7), POW(2, 10), SQRT(-1)]", "[2.5,6,5,1024,null]")]
    [InlineData("[DATE_ADD('2020-01-15', 1, 'month'), DATE_DIFF('2020-01-01', '2020-03-01', 'd')]", "['2020-02-15T00:00:00.000Z',60]")]
    [InlineData("[DATE_FORMAT(0, '%yyyy-%mm-%dd'), DATE_ISOWEEK('2021-01-03'), DATE_YEAR('nonsense')]", "['1970-01-01',53,null]")]
    [InlineData("DATE_UTCTOLOCAL('2020-07-01T00:00:00Z', 'Europe/Berlin')", "'2020-07-01T02:00:00.000'")]
    public Task An_expression_has_the_value_that_the_manual_describes(string expression, string expected) =>
        server.AssertRowsAsync($"[{expected}]", $"RETURN {expression}");

    [Theory]
    [InlineData("COLLECT t = p.t RETURN t", "['u','v']")]
    [InlineData("COLLECT t = p.t WITH COUNT INTO n RETURN [t, n]", "[['u',2],['v',1]]")]
    [InlineData("COLLECT t = p.t INTO g RETURN SORTED(g[*].p._key)", "[['a','c'],['b']]")]
    [InlineData("COLLECT t = p.t INTO g = p.x RETURN SUM(g)", "[5,1]")]
    [InlineData("LET x = p.x FILTER x == 1 COLLECT t = p.t INTO g KEEP x RETURN g", "[[{'x':1}]]")]
    [InlineData("COLLECT t = p.t AGGREGATE m = MAX(p.x), n = COUNT(1) RETURN { t, m, n }", "[{'t':'u','m':3,'n':2},{'t':'v','m':1,'n':1}]")]
    [InlineData("FILTER p.x > 9 COLLECT WITH COUNT INTO n RETURN n", "[0]")]
    [InlineData("FILTER p.x > 9 COLLECT t = p.t RETURN t", "[]")]
    [InlineData("SORT p.t RETURN DISTINCT p.t", "['u','v']")]
    [InlineData("FOR q IN products FILTER q.t == p.t AND q.x < p.x RETURN [p._key, q._key]", "[['a','c']]")]
    [InlineData("SORT p.x RETURN COUNT(FOR q IN products FILTER q.x < p.x RETURN 1)", "[0,1,2]")]
    public Task Rows_are_grouped_and_joined(string operations, string expected) =>
        server.AssertRowsAsync(expected, $"FOR p IN products {operations}");

    [Fact]
    public Task Bind_parameters_name_collections_attributes_and_directions() => server.AssertRowsAsync(
        "[3,2]", "FOR p IN @@c SORT p.@a @order LIMIT @n RETURN p[@a]", """{"@c":"products","a":"x","order":"DESC","n":2}""");

    [Theory]
    [InlineData("RETURN 1 +", "{}", 400, 1501)]
    [InlineData("LET filter = 1 RETURN 1", "{}", 400, 1501)]
    [InlineData("LET a = 1 LET a = 2 RETURN a", "{}", 400, 1511)]
    [InlineData("RETURN NO_SUCH_FUNCTION()", "{}", 400, 1540)]
    [InlineData("RETURN @a", "{}", 400, 1551)]
    [InlineData("RETURN 1", """{"a":1}""", 400, 1552)]
    [InlineData("FOR i IN 'text' RETURN i", "{}", 400, 1563)]
    [InlineData("FOR i IN [] FOR j IN @a RETURN j", """{"a":null}""", 400, 1563)]
    [InlineData("INSERT {} INTO products FOR p IN products RETURN p", "{}", 400, 1579)]
    public async Task An_invalid_query_gets_the_error_of_arangod(string query, string parameters, int status, long number)
    {
        var answer = await server.QueryAsync(query, parameters);
        Assert.Equal((status, number), (answer.Status, answer.ErrorNum));
    }

    [Theory]
    [InlineData("RETURN\n  GEO_POINT(1, 2)", "GEO_POINT() at position 2:3")]
    [InlineData("RETURN false ? TOKENS('a', 'text_en') : 1", "TOKENS() at position 1:16")]
    [InlineData("FOR p IN products WINDOW { preceding: 1 } AGGREGATE s = SUM(p.x) RETURN s", "WINDOW at position 1:19")]
    [InlineData("FOR p IN OUTBOUND K_SHORTEST_PATHS 'towns/A' TO 'towns/D' roads RETURN p", "K_SHORTEST_PATHS at position 1:19")]
    [InlineData("INSERT {} IN products FOR v IN ANY SHORTEST_PATH 'towns/A' TO 'towns/D' roads RETURN v", "after a write at position 1:23")]
    [Trait("Server", "Emulator")]
    public async Task A_refusal_names_the_construct_its_position_and_the_way_to_a_real_server(string query, string expected)
    {
        var answer = await server.QueryAsync(query);
        Assert.Equal(501, answer.Status);
        Assert.Contains(expected, answer.Text, StringComparison.Ordinal);
        Assert.Contains("ARMADILLO_ARANGOD", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("(", ")")]
    [InlineData("[", "]")]
    [InlineData("{ a: ", "}")]
    [InlineData("NOT ", "")]
    [InlineData("1 + ", "")]
    [InlineData("", ".a")]
    [InlineData("(RETURN ", ")")]
    public async Task A_query_that_is_nested_too_deeply_is_an_error_and_the_server_lives_on(string before, string after)
    {
        var nested = string.Concat(Enumerable.Repeat(before, 50_000)) + "x" + string.Concat(Enumerable.Repeat(after, 50_000));
        Assert.Equal(1524, (await server.QueryAsync($"LET x = 1 RETURN {nested}")).ErrorNum);
        await server.AssertRowsAsync("[1]", "RETURN 1");
    }
}
