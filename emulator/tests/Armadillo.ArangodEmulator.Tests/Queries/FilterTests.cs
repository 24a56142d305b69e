using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Queries;

[Collection(QueryServer.Collection)]
[Trait("Server", "Any")]
public sealed class FilterTests(QueryServer server)
{
    private const string Posts = "FOR p IN [{ k: 1 }, { k: 2, tags: [7] }] ";

    [Theory]
    [InlineData("FILTER 1 NOT IN p.tags RETURN p.k", "[2]")]
    [InlineData("RETURN [CONTAINS(p.k, ''), CONTAINS(p.k, null, true)]", "[[false,-1],[false,-1]]")]
    [InlineData("FOR t IN p.tags FILTER p.k == 2 RETURN t", "[7]")]
    [InlineData("FOR t IN p.tags LET k = p.k FILTER t > 0 FILTER k == 2 RETURN t", "[7]")]
    [InlineData("LET tags = (FOR t IN p.tags RETURN t) FILTER p.k == 2 RETURN tags", "[[7]]")]
    [InlineData("LET tags = (FOR t IN p.tags RETURN t) SORT p.k DESC LIMIT 1 RETURN tags", "[[7]]")]
    [InlineData("LET unused = (FOR t IN p.tags RETURN t) RETURN p.k", "[1,2]")]
    [InlineData("FOR i IN 1..2 LIMIT 3 FILTER p.k == 2 RETURN i", "[1]")]
    [InlineData("FOR i IN 1..21 FILTER i IN (FOR j IN 10..30 RETURN j * p.k) COLLECT k = p.k WITH COUNT INTO n RETURN n", "[12,1]")]
    public Task A_filter_gives_the_rows_of_arangod(string rest, string expected) => server.AssertRowsAsync(expected, Posts + rest);

    [Fact]
    [Trait("Server", "Emulator")]
    public async Task A_failure_that_an_index_could_prevent_is_refused()
    {
        Assert.Equal(501, (await server.QueryAsync(Posts + "FOR t IN p.tags FILTER p.k == 2 AND t > 0 RETURN t")).Status);
        Assert.Equal(1563, (await server.QueryAsync(Posts + "FOR t IN p.tags FILTER p.k == 1 AND t > 0 RETURN t")).ErrorNum);
    }

    [Theory]
    [InlineData("FOR d IN products FILTER d._key == 'b'", "[1]")]
    [InlineData("FOR d IN products FILTER d.x > 0 AND 'products/c' == d._id", "[2]")]
    [InlineData("FOR d IN products FILTER d._key == 'a' OR d._key == 'b'", "[3,1]")]
    [InlineData("FOR d IN products FILTER d._id IN ['products/c', 'towns/a', 'products/c', 1, 'b']", "[2]")]
    [InlineData("FOR k IN ['c', 'none', 'a'] FOR d IN products FILTER d._key == k", "[2,3]")]
    public async Task A_lookup_by_key_does_not_scan(string loops, string expected)
    {
        var answer = await server.QueryAsync($"{loops} RETURN d.x");

        AssertJson(expected, answer.Body!["result"]);
        AssertJson("0", answer.Body["extra"]!["stats"]!["scannedFull"]);
    }

    [Theory]
    [InlineData("b._key == a.other")]
    [InlineData("b.other == a._key")]
    [InlineData("b._key IN [a.other, a._key] AND b.n > 5")]
    [InlineData("b._key == a.other OR b.n == 3")]
    [InlineData("b._key == b.other")]
    public async Task A_join_finds_what_a_scan_finds(string condition)
    {
        var c = await server.CreateCollectionAsync();
        await server.RowsAsync($"FOR n IN 1..250 INSERT {{ _key: TO_STRING(n), n, other: TO_STRING(n * 7 % 300) }} INTO {c}");

        var scanned = await JoinAsync($"NOOPT({condition})");

        Assert.NotEqual("[]", scanned);
        Assert.Equal(scanned, await JoinAsync(condition));

        async Task<string> JoinAsync(string filter) =>
            (await server.RowsAsync($"RETURN (FOR a IN {c} FOR b IN {c} FILTER {filter} SORT a.n, b.n RETURN [a.n, b.n])"))[0]!.ToString();
    }
}
