using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Search;

public sealed class AnalyzerTests
{
    private const string Root = "/_api/analyzer";

    [Fact]
    public async Task Analyzers_of_a_single_server_are_made_found_and_removed_and_survive_a_restart()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        Task<Answer> Send(HttpMethod method, string path, string? body) => Requests.SendAsync(method, server.Port, path, null, body);
        await LiveAsync(Send);
        Assert.Equal(201, (await Send(HttpMethod.Post, Root, """{"name":"kept","type":"delimiter","properties":{"delimiter":","}}""")).Status);
        await server.RestartAsync("--server.authentication", "false");
        Assert.Equal(",", (string?)(await Send(HttpMethod.Get, $"{Root}/kept", null)).Body!["properties"]!["delimiter"]);
    }

    [Fact]
    [Slow]
    public async Task Analyzers_of_a_cluster_live_the_same_way_and_the_plan_counts_their_changes()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await LiveAsync((method, path, body) => Requests.SendAsync(method, cluster.Port("coordinator"), path, cluster.Token, body));
        var plan = await cluster.ReadAgencyAsync("arango", "Plan", "Analyzers", "_system");
        Assert.Equal((2, 2), ((int?)plan!["revision"], (int?)plan["buildingRevision"]));
    }

    private static async Task LiveAsync(Func<HttpMethod, string, string?, Task<Answer>> send)
    {
        // The name and what there is to it as they were recorded; other properties than the type has are passed over.
        const string Body = """{"name":"testAnalyzer","type":"identity","properties":{"case":"lower"},"features":["norm","frequency"]}""";
        var made = await send(HttpMethod.Post, Root, Body);
        Assert.Equal(
            (201, """{"name":"_system::testAnalyzer","type":"identity","properties":{},"features":["frequency","norm"]}"""),
            (made.Status, made.Body!.ToJsonString()));
        Assert.Equal(200, (await send(HttpMethod.Post, Root, Body)).Status);
        Assert.Equal((400, 10L), Error(await send(HttpMethod.Post, Root, """{"name":"testAnalyzer","type":"identity"}""")));
        Assert.Equal((400, 10L), Error(await send(HttpMethod.Post, Root, """{"name":"a/b","type":"identity"}""")));
        Assert.Equal((400, 10L), Error(await send(HttpMethod.Post, Root, """{"name":"a","type":"identity","features":["position"]}""")));
        Assert.Equal((403, 11L), Error(await send(HttpMethod.Post, Root, """{"name":"other::a","type":"identity"}""")));
        Assert.Equal((501, 9L), Error(await send(HttpMethod.Post, Root, """{"name":"a","type":"collection"}""")));
        Assert.Equal(14, (await send(HttpMethod.Get, Root, null)).Body!["result"]!.AsArray().Count);
        Assert.Equal("identity", (string?)(await send(HttpMethod.Get, $"{Root}/_system::testAnalyzer", null)).Body!["type"]);

        Assert.Equal((403, 11L), Error(await send(HttpMethod.Delete, $"{Root}/text_en", null)));
        var removed = await send(HttpMethod.Delete, $"{Root}/testAnalyzer", null);
        Assert.Equal((200, "_system::testAnalyzer"), (removed.Status, (string?)removed.Body!["name"]));
        Assert.Equal((404, 1202L), Error(await send(HttpMethod.Delete, $"{Root}/testAnalyzer", null)));
        Assert.Equal((404, 1202L), Error(await send(HttpMethod.Get, $"{Root}/testAnalyzer", null)));
    }

    private static (int, long?) Error(Answer answer) => (answer.Status, answer.ErrorNum);
}
