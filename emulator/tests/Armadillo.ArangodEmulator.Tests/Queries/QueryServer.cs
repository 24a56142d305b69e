using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Queries;

/// <summary>A single server with documents and a graph that tests only read. Tests that write create collections of their own.</summary>
public sealed class QueryServer : IAsyncLifetime
{
    public const string Collection = "queries";

    private DataServer _server = null!;

    internal DataServer Database => _server;

    public async Task InitializeAsync()
    {
        _server = await DataServer.StartAsync();
        await PostAsync("/_api/collection", """{"name":"products"}""");
        await PostAsync(
            "/_api/document/products", """[{"_key":"a","x":3,"t":"u"},{"_key":"b","x":1,"t":"v"},{"_key":"c","x":2,"t":"u"}]""");
        await PostAsync("/_api/gharial", """{"name":"map","edgeDefinitions":[{"collection":"roads","from":["towns"],"to":["towns"]}]}""");
        await RowsAsync("FOR k IN ['A', 'B', 'C', 'D', 'E'] INSERT { _key: k } INTO towns");
        await RowsAsync("""
            FOR r IN [['A', 'B', 1], ['B', 'C', 1], ['C', 'D', 1], ['A', 'D', 9], ['D', 'A', 2]]
              INSERT { _from: CONCAT('towns/', r[0]), _to: CONCAT('towns/', r[1]), km: r[2] } INTO roads
            """);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    internal Task<Answer> PostAsync(string path, string body) => _server.PostAsync(path, body);

    internal async Task<string> CreateCollectionAsync()
    {
        var name = $"c{Guid.NewGuid():N}";
        Assert.Equal(200, (await PostAsync("/_api/collection", $$"""{"name":"{{name}}"}""")).Status);
        return name;
    }

    internal Task<Answer> QueryAsync(string query, string parameters = "{}") =>
        PostAsync("/_api/cursor", new JsonObject { ["query"] = query, ["bindVars"] = JsonNode.Parse(parameters) }.ToJsonString());

    internal async Task<JsonNode> RowsAsync(string query, string parameters = "{}")
    {
        var answer = await QueryAsync(query, parameters);
        Assert.True(answer.Status == 201, answer.Text);
        return answer.Body!["result"]!;
    }

    /// <summary>Compares the rows with JSON in which single quotes stand for double quotes.</summary>
    internal async Task AssertRowsAsync(string expected, string query, string parameters = "{}")
    {
        DataServer.AssertJson(expected, await RowsAsync(query, parameters));
    }
}

[CollectionDefinition(QueryServer.Collection)]
public sealed class QuerySuite : ICollectionFixture<QueryServer>;
