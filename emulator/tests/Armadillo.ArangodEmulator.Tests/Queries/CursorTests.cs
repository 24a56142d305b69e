using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Databases.DatabaseTests;

namespace Armadillo.ArangodEmulator.Tests.Queries;

[Trait("Server", "Any")]
public sealed class CursorTests : IAsyncLifetime
{
    private const string Path = "/_api/cursor";

    private DataServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await DataServer.StartAsync();
        await _server.PostAsync("/_api/collection", """{"name":"products"}""");
        await _server.PostAsync(
            "/_api/document/products", """[{"_key":"a","x":3,"t":"u"},{"_key":"b","x":1,"t":"v"},{"_key":"c","x":2,"t":"u"}]""");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("RETURN 1", "[1]")]
    [InlineData("RETURN { a: [1, 'b', null], c: 1 + 2 * 3 }", """[{"a":[1,"b",null],"c":7}]""")]
    [InlineData("FOR d IN products SORT d.x RETURN d._key", """["b","c","a"]""")]
    [InlineData("for d in products filter d.t == \"u\" sort d.x desc return d.x", "[3,2]")]
    [InlineData("FOR d IN products FILTER d.x >= 2 && d.t != 'v' FILTER d.missing == null SORT d.t, d._key LIMIT 1, 1 RETURN d._key", """["c"]""")]
    [InlineData("FOR i IN 1..5 FILTER i IN [2, 4, 9] RETURN i", "[2,4]")]
    [InlineData("FOR d IN products LET y = d.x * 2 FILTER y > 2 LET z = y + 1 SORT z RETURN [d._key, y, z]", """[["c",4,5],["a",6,7]]""")]
    [InlineData("LET a = 1 LET b = a + 1 RETURN b", "[2]")]
    [InlineData("FOR i IN [3, 'x', null, true] SORT i RETURN i", """[null,true,3,"x"]""")]
    [InlineData("FOR a IN 1..2 FOR b IN a..2 RETURN [a, b]", "[[1,1],[1,2],[2,2]]")]
    [InlineData("LET most = 2 FOR d IN products SORT d.x LIMIT most FILTER d.t == 'u' RETURN d._key", """["c"]""")]
    [InlineData("FOR d IN products SORT d.t, d.x DESC RETURN d._key", """["a","c","b"]""")]
    [InlineData("LET some = (FOR d IN products FILTER d.x > 1 RETURN d.x) RETURN SUM(some)", "[5]")]
    [InlineData("FOR t IN ['u', 'v'] RETURN LENGTH(FOR d IN products FILTER d.t == t RETURN 1)", "[2,1]")]
    public async Task Simple_queries_give_what_AQL_gives(string query, string rows)
    {
        var answer = await QueryAsync(query);
        Assert.Equal(201, answer.Status);
        Assert.Equal(rows, answer.Body!["result"]!.ToJsonString());
    }

    [Fact]
    public async Task Bind_variables_stand_for_values_and_collections()
    {
        var body = """{"query":"FOR d IN @@c FILTER d.x == @v RETURN d[@name]","bindVars":{"@c":"products","v":1,"name":"_key"}}""";
        Assert.Equal("""["b"]""", (await _server.PostAsync(Path, body)).Body!["result"]!.ToJsonString());
        Assert.Equal((400, 1551L), Error(await QueryAsync("RETURN @missing")));
    }

    [Fact]
    public async Task Documents_are_inserted_updated_replaced_and_removed_by_queries()
    {
        Assert.Equal("""["n"]""", await RowsAsync("INSERT { _key: 'n', x: 9 } INTO products RETURN NEW._key"));
        Assert.Equal("[10]", await RowsAsync("FOR d IN products FILTER d._key == 'n' UPDATE d WITH { x: d.x + 1 } IN products RETURN NEW.x"));
        Assert.Equal("[10]", await RowsAsync("UPDATE 'n' WITH { y: 1 } IN products RETURN OLD.x"));
        await QueryAsync("REPLACE 'n' WITH { z: 1 } IN products");
        Assert.Equal("[null]", await RowsAsync("FOR d IN products FILTER d._key == 'n' RETURN d.x"));
        var removed = await QueryAsync("FOR d IN products REMOVE d IN products");
        Assert.Equal(4, (int?)removed.Body!["extra"]!["stats"]!["writesExecuted"]);
        Assert.Equal("[]", await RowsAsync("FOR d IN products RETURN d"));
        Assert.Equal((404, 1202L), Error(await QueryAsync("REMOVE 'n' IN products")));
    }

    [Fact]
    public async Task Batches_come_until_there_are_no_more()
    {
        var only = await _server.PostAsync(Path, """{"query":"FOR p IN products LIMIT 2 RETURN p","count":true,"batchSize":2}""");
        ResponseAssert.HasAttributes(only, 201, "result", "hasMore", "count", "cached", "extra", "error", "code");
        Assert.Equal((2, false), (only.Body!["result"]!.AsArray().Count, (bool?)only.Body["hasMore"]));
        var full = """{"query":"FOR i IN 1..1000 FILTER i > 500 LIMIT 10 RETURN i","count":true,"options":{"fullCount":true}}""";
        var counted = await _server.PostAsync(Path, full);
        Assert.Equal((201, 10), (counted.Status, (int?)counted.Body!["count"]));
        Assert.Equal(500, (int?)counted.Body!["extra"]!["stats"]!["fullCount"]);

        var first = await _server.PostAsync(Path, """{"query":"FOR i IN 1..5 RETURN i","count":true,"batchSize":2}""");
        var id = (string?)first.Body!["id"];
        var second = await _server.PostAsync($"{Path}/{id}", "");
        ResponseAssert.HasAttributes(second, 200, "result", "hasMore", "id", "count", "extra", "cached", "nextBatchId", "error", "code");
        Assert.Equal(("[3,4]", true), (second.Body!["result"]!.ToJsonString(), (bool?)second.Body["hasMore"]));
        var last = await _server.PostAsync($"{Path}/{id}", "");
        Assert.Equal("[5]", last.Body!["result"]!.ToJsonString());
        Assert.False((bool?)last.Body["hasMore"]);
        Assert.Equal((404, 1600L), Error(await _server.PostAsync($"{Path}/{id}", "")));
    }

    [Fact]
    public async Task A_cursor_that_is_deleted_is_gone()
    {
        var id = (string?)(await _server.PostAsync(Path, """{"query":"FOR i IN 1..5 RETURN i","batchSize":2}""")).Body!["id"];
        var deleted = await _server.SendAsync(HttpMethod.Delete, $"{Path}/{id}");
        Assert.Equal((202, $$"""{"id":"{{id}}","error":false,"code":202}"""), (deleted.Status, deleted.Body!.ToJsonString()));
        Assert.Equal((404, 1600L), Error(await _server.PostAsync($"{Path}/{id}", "")));
    }

    [Fact]
    public async Task A_query_that_would_hold_more_than_it_may_is_refused_and_the_others_tell_what_they_have_held()
    {
        const string Many = "FOR i IN 1..5000 LET t = 'a text of some length' RETURN t";
        Assert.Equal((500, 32L), Error(await LimitedAsync(Many, 100_000)));
        Assert.Equal((500, 32L), Error(await LimitedAsync(Many, 1)));
        Assert.Equal(201, (await LimitedAsync(Many, 0)).Status);
        Assert.Equal(201, (await LimitedAsync("FOR d IN products RETURN d", 1)).Status);
        var peak = (long)(await LimitedAsync(Many, 10_000_000)).Body!["extra"]!["stats"]!["peakMemoryUsage"]!;
        Assert.Equal((0, true), (peak % 32768, peak > 100_000));
    }

    [Theory]
    [InlineData("RETURN GEO_DISTANCE([0, 0], [1, 1])")]
    [InlineData("FOR d IN products SEARCH d.x == 1 RETURN d")]
    [Trait("Server", "Emulator")]
    public async Task What_is_beyond_the_emulator_is_refused_by_name(string query)
    {
        var answer = await QueryAsync(query);
        Assert.Equal(501, answer.Status);
        Assert.Contains("Armadillo.ArangodEmulator", (string?)answer.Body!["errorMessage"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FILTER n == 9007199254740993", "[9007199254740993]")]
    [InlineData("FILTER n > 9007199254740992 && n < 9007199254740994", "[9007199254740993]")]
    [InlineData("FILTER n == -9007199254740993", "[-9007199254740993]")]
    [InlineData("FILTER n IN [18446744073709551615, 9007199254740992.0]", "[9007199254740992,18446744073709551615]")]
    [InlineData("FILTER n > 9007199254740992 SORT n DESC", "[18446744073709551615,18446744073709551614,9007199254740993]")]
    public async Task Whole_numbers_are_compared_by_all_their_digits(string clauses, string expected)
    {
        const string Numbers = "[9007199254740992, 9007199254740993, -9007199254740992, -9007199254740993, 18446744073709551614, 18446744073709551615]";
        Assert.Equal(expected, await RowsAsync($"FOR n IN {Numbers} {clauses} RETURN n"));
    }

    [Fact]
    public async Task An_empty_query_and_an_unknown_collection_are_errors()
    {
        Assert.Equal((400, 1502L), Error(await _server.PostAsync(Path, "")));
        Assert.Equal((404, 1203L), Error(await QueryAsync("FOR d IN nowhere RETURN d")));
    }

    [Fact]
    public async Task The_count_of_a_stream_is_not_told_and_only_its_last_batch_says_how_it_went()
    {
        var first = (await _server.PostAsync(
            Path, """{"query":"FOR i IN 1..3 RETURN i","batchSize":2,"count":true,"options":{"stream":true}}""")).Body!;
        Assert.Equal(["result", "hasMore", "id", "nextBatchId", "cached", "error", "code"], first.AsObject().Select(static m => m.Key));
        var last = (await _server.PostAsync($"{Path}/{first["id"]}", "")).Body!;
        Assert.Equal(["result", "hasMore", "cached", "extra", "error", "code"], last.AsObject().Select(static m => m.Key));
    }

    [Fact]
    public async Task Collections_are_looked_for_before_anything_runs_and_are_no_values()
    {
        Assert.Equal((404, 1203L), Error(await QueryAsync("RETURN nothing")));
        Assert.Equal((404, 1203L), Error(await QueryAsync("FOR i IN [] RETURN nothing")));
        Assert.Equal((400, 1568L), Error(await QueryAsync("RETURN products + 1")));
    }

    private Task<Answer> QueryAsync(string query) =>
        _server.PostAsync(Path, new System.Text.Json.Nodes.JsonObject { ["query"] = query }.ToJsonString());

    private Task<Answer> LimitedAsync(string query, long limit) =>
        _server.PostAsync(Path, new System.Text.Json.Nodes.JsonObject { ["query"] = query, ["memoryLimit"] = limit }.ToJsonString());

    private async Task<string> RowsAsync(string query) => (await QueryAsync(query)).Body!["result"]!.ToJsonString();
}
