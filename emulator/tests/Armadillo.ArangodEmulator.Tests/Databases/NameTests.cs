using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Databases.DatabaseTests;

namespace Armadillo.ArangodEmulator.Tests.Databases;

public sealed class NameTests
{
    [Theory]
    [InlineData("no/good")]
    [InlineData("1st")]
    [InlineData(".hidden")]
    [InlineData("_system2")]
    [InlineData(" before")]
    [InlineData("after ")]
    [InlineData("")]
    public async Task Some_names_are_never_allowed(string name)
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var body = $$"""{"name":"{{name}}"}""";
        Assert.Equal((400, 1208L), Error(await PostAsync(server, "/_api/collection", body)));
        Assert.Equal((400, 1208L), Error(await PostAsync(server, "/_api/database", body)));
    }

    [Fact]
    public async Task An_option_takes_names_back_to_letters_and_digits()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false", "--database.extended-names", "false");
        foreach (var path in (string[])["/_api/collection", "/_api/database"])
        {
            Assert.Equal((400, 1208L), Error(await PostAsync(server, path, """{"name":"with space"}""")));
            Assert.InRange((await PostAsync(server, path, """{"name":"with-dash_2"}""")).Status, 200, 201);
        }

        const string Index = """{"type":"persistent","fields":["a"],"name":"by a"}""";
        Assert.Equal((400, 1208L), Error(await PostAsync(server, "/_api/index?collection=with-dash_2", Index)));
    }

    [Theory]
    [InlineData("B\u00FCro \uD55C \u304C", 200)]
    [InlineData("Bu\u0308ro", 400)]
    [InlineData("\u1112\u1161", 400)]
    [InlineData("\uD558\u11AB", 400)]
    [InlineData("\u304B\u3099", 400)]
    [InlineData("x\u0302", 200)]
    public async Task Letters_must_not_be_split_into_parts(string name, int status)
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        var answer = await PostAsync(server, "/_api/collection", $$"""{"name":"{{name}}"}""");
        Assert.Equal((status, status == 200 ? null : 1208L), (answer.Status, answer.ErrorNum));
    }

    [Fact]
    public async Task Databases_and_collections_may_have_nearly_any_name()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        await UseAsync((method, path, body) => Requests.SendAsync(method, server.Port, path, body: body));
        await server.RestartAsync("--server.authentication", "false");
        Assert.Equal(200, (await server.GetAsync("/_db/B%C3%BCro%201/_api/document/abc%3Ftag%23%25/a")).Status);
    }

    [Fact]
    [Slow]
    public async Task A_cluster_takes_the_same_names()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await UseAsync((method, path, body) => Requests.SendAsync(method, cluster.Port("coordinator"), path, cluster.Token, body));
    }

    private static async Task UseAsync(Func<HttpMethod, string, string?, Task<Answer>> send)
    {
        const string Root = "/_db/B%C3%BCro%201/_api";
        Assert.Equal(201, (await send(HttpMethod.Post, "/_api/database", """{"name":"Büro 1"}""")).Status);
        foreach (var name in (string[])["abc?tag#%", "abc%3F%2Fpart", "España"])
        {
            var escaped = Uri.EscapeDataString(name);
            Assert.Equal(200, (await send(HttpMethod.Post, $"{Root}/collection", $$"""{"name":"{{name}}"}""")).Status);
            Assert.Equal(name, (string?)(await send(HttpMethod.Get, $"{Root}/collection/{escaped}/properties", null)).Body!["name"]);
            Assert.Equal($"{name}/a", (string?)(await send(HttpMethod.Post, $"{Root}/document/{escaped}", """{"_key":"a"}""")).Body!["_id"]);
            Assert.Equal(202, (await send(HttpMethod.Patch, $"{Root}/document/{escaped}/a", """{"n":1}""")).Status);
            var query = $$$"""{"query":"FOR d IN @@c RETURN d.n","bindVars":{"@c":"{{{name}}}"}}""";
            Assert.Equal("[1]", (await send(HttpMethod.Post, $"{Root}/cursor", query)).Body!["result"]!.ToJsonString());
        }
    }
}
