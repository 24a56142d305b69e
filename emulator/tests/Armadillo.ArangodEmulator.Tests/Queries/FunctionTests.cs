using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Queries;

[Trait("Server", "Any")]
public sealed class FunctionTests : IAsyncLifetime
{
    private DataServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await DataServer.StartAsync();
        await _server.PostAsync("/_api/collection", """{"name":"products"}""");
        await _server.PostAsync("/_api/document/products", """[{"_key":"a","x":3},{"_key":"b","x":1}]""");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("[LENGTH(products), COUNT('häuser'), LENGTH({ a: 1 }), LENGTH(null), LENGTH(25), LENGTH(true)]", "[2,6,1,0,2,1]")]
    [InlineData("[RANGE(1, 3), RANGE(3.9, 1), RANGE(1, 2, 0.5), RANGE(5, 1, -2)]", "[[1,2,3],[3,2,1],[1,1.5,2],[5,3,1]]")]
    [InlineData("[CONCAT('a', null, 1, [2, 'é']), CONCAT(['x', 'y']), TO_STRING({ a: [1] })]", """["a1[2,\"é\"]","xy","{\"a\":[1]}"]""")]
    [InlineData("DOCUMENT(products, 'a').x + DOCUMENT('products/b').x", "4")]
    [InlineData("[DOCUMENT(products, 'none'), DOCUMENT('products/none'), LENGTH(DOCUMENT(products, ['a', 'none', 'b']))]", "[null,null,2]")]
    [InlineData("[FIRST([1, 2]), LAST([1, 2]), FIRST([]), REVERSE([1, 2]), UNIQUE([1, 'a', 1.0, [2], [2]])]", """[1,2,null,[2,1],[1,"a",[2]]]""")]
    [InlineData("[SUM([1, 2, null]), MIN([3, null, 1]), MAX([3, 'a']), AVERAGE([1, 2, null]), AVG([])]", """[3,1,"a",1.5,null]""")]
    [InlineData("[UPPER('aé'), LOWER('AB'), CONTAINS('foobar', 'ob'), TO_BOOL('0'), TO_NUMBER(' 1.5 '), TO_NUMBER('x')]", """["AÉ","ab",true,true,1.5,0]""")]
    [InlineData("[ABS(-5), FLOOR(-1.5), CEIL(1.2), ROUND(2.5), ROUND(-2.5), NOT_NULL(null, 0, 1)]", "[5,-2,2,3,-2,0]")]
    [InlineData("[IS_NULL(null), IS_BOOL(1), IS_STRING('a'), IS_NUMBER(true), IS_ARRAY([]), IS_OBJECT([])]", "[true,false,true,false,true,false]")]
    [InlineData("[MERGE({ a: 1, b: 1 }, { b: 2 }), KEEP({ a: 1, b: 2 }, 'a'), UNSET({ a: 1, b: 2 }, ['a']), HAS({ a: null }, 'a')]", """[{"a":1,"b":2},{"a":1},{"b":2},true]""")]
    public async Task Functions_give_what_AQL_gives(string expression, string expected) =>
        Assert.Equal(Comparable($"[{expected}]"), Comparable((await QueryAsync($"RETURN {expression}")).Body!["result"]!.ToJsonString()));

    [Theory]
    [InlineData("1 / 0", 1562)]
    [InlineData("5 % 0", 1562)]
    [InlineData("FIRST('a')", 1563)]
    [InlineData("SLEEP('a')", 1542)]
    public async Task What_has_no_value_is_null_and_a_warning(string expression, int code)
    {
        var answer = await QueryAsync($"RETURN {expression}");
        Assert.Equal("[null]", answer.Body!["result"]!.ToJsonString());
        Assert.Equal(code, (int?)Assert.Single(answer.Body["extra"]!["warnings"]!.AsArray())!["code"]);
    }

    [Fact]
    public async Task A_wrong_number_of_arguments_is_an_error()
    {
        var answer = await QueryAsync("RETURN LENGTH(1, 2)");
        Assert.Equal((400, 1541L), (answer.Status, answer.ErrorNum));
    }

    [Fact]
    public async Task A_document_can_be_changed_by_what_was_in_it()
    {
        await QueryAsync("LET d = DOCUMENT(products, 'b') UPDATE d WITH { x: d.x + 1 } IN products");
        Assert.Equal("[2]", (await QueryAsync("RETURN DOCUMENT('products/b').x")).Body!["result"]!.ToJsonString());
    }

    private static string Comparable(string json) => JsonNode.Parse(json)!.ToJsonString();

    private Task<Answer> QueryAsync(string query) => _server.PostAsync("/_api/cursor", new JsonObject { ["query"] = query }.ToJsonString());
}
