using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Databases.DatabaseTests;

namespace Armadillo.ArangodEmulator.Tests.Documents;

[Trait("Server", "Any")]
public sealed class DocumentTests
{
    private const string Path = "/_api/document/products";

    [Fact]
    public async Task A_document_is_created_read_and_deleted()
    {
        await using var server = await StartAsync();
        var synced = await server.PostAsync($"{Path}?waitForSync=true", """{"hello":"world"}""");
        ResponseAssert.HasAttributes(synced, 201, "_id", "_key", "_rev");
        var returned = await server.PostAsync($"{Path}?returnNew=true", """{"Hello":"World"}""");
        ResponseAssert.HasAttributes(returned, 202, "_id", "_key", "_rev", "new");
        Assert.Equal("World", (string?)returned.Body!["new"]!["Hello"]);
        var made = await server.PostAsync(Path, """{"hello":"world"}""");
        ResponseAssert.HasAttributes(made, 202, "_id", "_key", "_rev");
        var key = (string?)made.Body!["_key"];
        ResponseAssert.HasAttributes(await server.GetAsync($"{Path}/{key}"), 200, "_key", "_id", "_rev", "hello");
        var conflict = await SendAsync(server, HttpMethod.Patch, $"{Path}/{key}", "{}", ("If-Match", "\"_nonsense\""));
        ResponseAssert.HasAttributes(conflict, 412, "error", "code", "errorNum", "errorMessage", "_id", "_key", "_rev");
        Assert.Equal(1200, conflict.ErrorNum);
        var deleted = await SendAsync(server, HttpMethod.Delete, $"{Path}/{key}?waitForSync=true", null);
        ResponseAssert.HasAttributes(deleted, 200, "_id", "_key", "_rev");
        Assert.Equal((404, 1202L), Error(await server.GetAsync($"{Path}/{key}")));
        Assert.Equal((404, 1202L), Error(await SendAsync(server, HttpMethod.Patch, $"{Path}/{key}", "{}")));
    }

    [Fact]
    public async Task Revisions_only_grow_and_guard_reads_and_writes()
    {
        await using var server = await StartAsync();
        var first = (string)(await server.PostAsync(Path, """{"_key":"a"}""")).Body!["_rev"]!;
        var second = await SendAsync(server, HttpMethod.Put, $"{Path}/a", """{"n":1}""", ("If-Match", $"\"{first}\""));
        Assert.Equal(202, second.Status);
        Assert.Equal(first, (string?)second.Body!["_oldRev"]);
        Assert.Equal((412, 1200L), Error(await SendAsync(server, HttpMethod.Put, $"{Path}/a", """{"n":2}""", ("If-Match", $"\"{first}\""))));
        Assert.Equal(412, (await SendAsync(server, HttpMethod.Put, $"{Path}/a?ignoreRevs=false", $$"""{"_rev":"{{first}}"}""")).Status);
        var present = (string)second.Body["_rev"]!;
        Assert.Equal(304, (await SendAsync(server, HttpMethod.Get, $"{Path}/a", null, ("If-None-Match", $"\"{present}\""))).Status);
        Assert.Equal(412, (await SendAsync(server, HttpMethod.Delete, $"{Path}/a", null, ("If-Match", first))).Status);
        Assert.Equal(202, (await SendAsync(server, HttpMethod.Delete, $"{Path}/a", null, ("If-Match", present))).Status);
    }

    [Fact]
    public async Task A_patch_merges_as_its_parameters_say()
    {
        await using var server = await StartAsync();
        await server.PostAsync(Path, """{"_key":"a","o":{"x":1},"n":1}""");
        Assert.Equal("""{"x":1,"y":2}""", await PatchAsync(server, "", """{"o":{"y":2}}""", "o"));
        Assert.Equal("""{"z":3}""", await PatchAsync(server, "mergeObjects=false", """{"o":{"z":3}}""", "o"));
        Assert.Equal((400, 1221L), Error(await SendAsync(server, HttpMethod.Patch, $"{Path}/a", """{"_key":7}""")));
        Assert.Null(await PatchAsync(server, "keepNull=true", """{"n":null}""", "n"));
        Assert.True((await server.GetAsync($"{Path}/a")).Body!.AsObject().ContainsKey("n"));
        await PatchAsync(server, "keepNull=false", """{"n":null}""", "n");
        Assert.False((await server.GetAsync($"{Path}/a")).Body!.AsObject().ContainsKey("n"));
    }

    [Fact]
    public async Task A_taken_key_is_a_conflict_unless_the_request_says_what_to_do()
    {
        await using var server = await StartAsync();
        await server.PostAsync(Path, """{"_key":"a","n":1}""");
        Assert.Equal((409, 1210L), Error(await server.PostAsync(Path, """{"_key":"a"}""")));
        Assert.Equal((400, 1221L), Error(await server.PostAsync(Path, """{"_key":"no good"}""")));
        Assert.Equal((400, 600L), Error(await server.PostAsync(Path, "{ no json")));
        await server.PostAsync($"{Path}?overwriteMode=ignore", """{"_key":"a","n":2}""");
        Assert.Equal(1, (int?)(await server.GetAsync($"{Path}/a")).Body!["n"]);
        await server.PostAsync($"{Path}?overwriteMode=update", """{"_key":"a","m":2}""");
        Assert.Equal(1, (int?)(await server.GetAsync($"{Path}/a")).Body!["n"]);
        var replaced = await server.PostAsync($"{Path}?overwrite=true&returnOld=true", """{"_key":"a"}""");
        Assert.Equal(2, (int?)replaced.Body!["old"]!["m"]);
        Assert.NotNull(replaced.Body["_oldRev"]);
        Assert.Null((await server.GetAsync($"{Path}/a")).Body!["n"]);
    }

    [Fact]
    public async Task Arrays_are_answered_element_by_element_and_errors_are_counted_in_a_header()
    {
        await using var server = await StartAsync();
        var inserted = await server.PostAsync(Path, """[{"_key":"a"},{"_key":"b"},{"_key":"c"}]""");
        Assert.Equal(202, inserted.Status);
        Assert.Equal(["products/a", "products/b", "products/c"], inserted.Body!.AsArray().Select(static d => (string?)d!["_id"]));
        var mixed = await server.PostAsync(Path, """[{"_key":"a"},{"_key":"d"},{"_key":"b"}]""");
        Assert.Equal(202, mixed.Status);
        Assert.Equal("""{"1210":2}""", mixed.Headers.GetValues("x-arango-error-codes").Single());
        Assert.Equal(1210, (int?)mixed.Body![0]!["errorNum"]);
        Assert.Equal("d", (string?)mixed.Body[1]!["_key"]);
        Assert.Equal("b", (string?)(await SendAsync(server, HttpMethod.Put, $"{Path}?onlyget=true", """["b"]""")).Body![0]!["_key"]);
        var removed = await SendAsync(server, HttpMethod.Delete, Path, """["a","products/b",{"_key":"c"},"nobody"]""");
        Assert.Equal([null, null, null, 1202], removed.Body!.AsArray().Select(static d => (int?)d!["errorNum"]));
    }

    [Fact]
    public async Task Edges_need_both_ends()
    {
        await using var server = await StartAsync();
        await server.PostAsync("/_api/collection", """{"name":"edges","type":3}""");
        Assert.Equal((400, 1233L), Error(await server.PostAsync("/_api/document/edges", """{"_from":"products/a"}""")));
        await server.PostAsync("/_api/document/edges", """{"_key":"e","_from":"products/a","_to":"products/b","w":1}""");
        var keys = (await server.GetAsync("/_api/document/edges/e")).Body!.AsObject().Select(static x => x.Key);
        Assert.Equal(["_key", "_id", "_from", "_to", "_rev", "w"], keys);
    }

    private static async Task<DataServer> StartAsync()
    {
        var server = await DataServer.StartAsync();
        await server.PostAsync("/_api/collection", """{"name":"products"}""");
        return server;
    }

    private static Task<Answer> SendAsync(
        DataServer server, HttpMethod method, string path, string? body, params (string Name, string Value)[] headers) =>
        server.SendAsync(method, path, body: body, headers: headers);

    private static async Task<string?> PatchAsync(DataServer server, string query, string body, string attribute)
    {
        await SendAsync(server, HttpMethod.Patch, $"{Path}/a?{query}", body);
        return (await server.GetAsync($"{Path}/a")).Body![attribute]?.ToJsonString();
    }
}
