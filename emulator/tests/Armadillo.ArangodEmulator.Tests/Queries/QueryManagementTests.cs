using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Databases.DatabaseTests;

namespace Armadillo.ArangodEmulator.Tests.Queries;

public sealed class QueryManagementTests : IAsyncLifetime
{
    private const string Root = "/_api/query";

    private SingleServer _server = null!;

    public async Task InitializeAsync() => _server = await SingleServer.ReadyAsync("--server.authentication", "false");

    public async Task DisposeAsync() => await _server.DisposeAsync();

    /// <summary>The tree as it was recorded.</summary>
    [Fact]
    public async Task A_query_is_read_and_shown_without_being_run()
    {
        var answer = await PostAsync(_server, Root, """{"query":"FOR i IN 1..100 FILTER i > 10 LIMIT 2 RETURN i * 3"}""");
        const string I = """{"type":"reference","name":"i","id":0,"subqueryReference":false}""";
        const string For =
            """{"type":"for","subNodes":[{"type":"variable","name":"i","id":0},{"type":"range","subNodes":[{"type":"value","value":1},{"type":"value","value":100}]},{"type":"no-op"}]}""";
        const string Filter = $$"""{"type":"filter","subNodes":[{"type":"compare >","subNodes":[{{I}},{"type":"value","value":10}]}]}""";
        const string Limit = """{"type":"limit","subNodes":[{"type":"value","value":0},{"type":"value","value":2}]}""";
        const string Return = $$"""{"type":"return","subNodes":[{"type":"times","subNodes":[{{I}},{"type":"value","value":3}]}]}""";
        var expected = $$"""
            {"error":false,"code":200,"parsed":true,"collections":[],"bindVars":[],
             "ast":[{"type":"root","subNodes":[{{For}},{{Filter}},{{Limit}},{{Return}}]}],"warnings":[]}
            """;
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), answer.Body!.ToJsonString());

        var named = await PostAsync(_server, Root, """{"query":"FOR d IN @@c FILTER d.x == @v FOR e IN things RETURN e"}""");
        Assert.Equal(("""["things"]""", """["@c","v"]"""), (named.Body!["collections"]!.ToJsonString(), named.Body["bindVars"]!.ToJsonString()));
    }

    [Fact]
    public async Task A_query_that_sleeps_is_listed_lets_others_work_and_can_be_killed()
    {
        var sleeping = PostAsync(_server, "/_api/cursor", """{"query":"RETURN SLEEP(@s)","bindVars":{"s":600}}""");
        var running = await Requests.UntilAsync(() => GetAsync("current"), static a => a.Body!.AsArray().Count == 1);
        var entry = running.Body![0]!;
        Assert.Equal(
            ("RETURN SLEEP(@s)", 600, "executing", "_system"),
            ((string?)entry["query"], (int?)entry["bindVars"]!["s"], (string?)entry["state"], (string?)entry["database"]));
        Assert.Equal("[1]", (await PostAsync(_server, "/_api/cursor", """{"query":"RETURN 1"}""")).Body!["result"]!.ToJsonString());
        Assert.Equal(404, (await Requests.SendAsync(HttpMethod.Delete, _server.Port, $"{Root}/1")).Status);
        Assert.Equal(200, (await Requests.SendAsync(HttpMethod.Delete, _server.Port, $"{Root}/{entry["id"]}")).Status);
        var killed = await sleeping;
        Assert.Equal((410, 1500L), (killed.Status, killed.ErrorNum));
        Assert.Empty((await GetAsync("current")).Body!.AsArray());
    }

    [Fact]
    public async Task A_query_ends_when_its_own_time_is_over()
    {
        var answer = await PostAsync(_server, "/_api/cursor", """{"query":"RETURN SLEEP(600)","options":{"maxRuntime":0.01}}""");
        Assert.Equal((410, 1500L), (answer.Status, answer.ErrorNum));
    }

    [Fact]
    public async Task Slow_queries_are_remembered_as_the_properties_say()
    {
        var properties = (await GetAsync("properties")).Body!;
        Assert.Equal(
            """{"error":false,"code":200,"enabled":true,"trackSlowQueries":true,"trackBindVars":true,"maxSlowQueries":64,"slowQueryThreshold":10,"""
                + "\"slowStreamingQueryThreshold\":10,\"maxQueryStringLength\":4096}",
            properties.ToJsonString());
        var changed = await Requests.SendAsync(
            HttpMethod.Put, _server.Port, $"{Root}/properties", null, """{"slowQueryThreshold":0,"maxSlowQueries":2,"maxQueryStringLength":8}""");
        Assert.Equal((200, 2), (changed.Status, (int?)changed.Body!["maxSlowQueries"]));
        foreach (var query in (string[])["RETURN 1", "RETURN 22", "RETURN missing", "RETURN 1/0"])
        {
            await PostAsync(_server, "/_api/cursor", new JsonObject { ["query"] = query }.ToJsonString());
        }

        var slow = (await GetAsync("slow")).Body!.AsArray();
        Assert.Equal([("RETURN 2...", 0, 0), ("RETURN 1...", 0, 1)], slow.Select(static q => ((string)q!["query"]!, (int)q["exitCode"]!, (int)q["warnings"]!)));
        Assert.Equal(200, (await Requests.SendAsync(HttpMethod.Delete, _server.Port, $"{Root}/slow")).Status);
        Assert.Empty((await GetAsync("slow")).Body!.AsArray());
    }

    [Fact]
    public async Task Phases_are_told_on_request_and_the_plan_is_refused()
    {
        var phases = (await PostAsync(_server, "/_api/cursor", """{"query":"RETURN 1","options":{"profile":1}}""")).Body!["extra"]!["profile"]!.AsObject();
        Assert.Equal(
            [
                "initializing", "parsing", "optimizing ast", "loading collections", "instantiating plan", "optimizing plan", "instantiating executors",
                "executing", "finalizing",
            ],
            phases.Select(static p => p.Key));
        Assert.All(phases, static p => Assert.True((double)p.Value! > 0));
        Assert.Equal(501, (await PostAsync(_server, "/_api/cursor", """{"query":"RETURN 1","options":{"profile":2}}""")).Status);
    }

    private Task<Answer> GetAsync(string what) => Requests.SendAsync(HttpMethod.Get, _server.Port, $"{Root}/{what}");
}
