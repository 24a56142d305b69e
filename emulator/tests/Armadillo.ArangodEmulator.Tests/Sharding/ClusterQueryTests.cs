using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Sharding;

[Slow]
public sealed class ClusterQueryTests
{
    [Fact]
    public async Task A_change_that_depends_on_what_somebody_else_has_changed_is_a_conflict_and_never_lost()
    {
        const string Add = """{"query":"LET d = DOCUMENT('c/a') UPDATE d WITH { n: d.n + 1 } IN c"}""";
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await PostAsync(cluster, "/_api/collection", """{"name":"c"}""");
        await PostAsync(cluster, "/_api/document/c", """{"_key":"a","n":0}""");
        var answers = await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => PostAsync(cluster, "/_api/cursor", Add)));
        Assert.All(answers.Where(static a => a.Status != 201), static a => Assert.Equal((409, 1200L), (a.Status, a.ErrorNum)));
        var document = await cluster.GetAsync("coordinator", "/_api/document/c/a");
        Assert.Equal(answers.Count(static a => a.Status == 201), (int?)document.Body!["n"]);
    }

    [Fact]
    public async Task A_sharded_collection_is_told_as_a_whole()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        foreach (var (name, shards) in new[] { ("a", 1), ("b", 3) })
        {
            await PostAsync(cluster, "/_api/collection", $$"""{"name":"{{name}}","numberOfShards":{{shards}}}""");
            await PostAsync(cluster, $"/_api/document/{name}", """[{"_key":"1"},{"_key":"2"},{"_key":"3"}]""");
        }

        // Each DB server counts within a millisecond on its own, so the last write need not have the highest revision.
        await PostAsync(cluster, "/_api/document/b", """{"_key":"4"}""");
        var revisions = (await PostAsync(cluster, "/_api/cursor", """{"query":"FOR d IN b RETURN d._rev"}""")).Body!["result"]!.AsArray();
        var highest = revisions.Select(static revision => (string)revision!).MaxBy(Ticks.ToNumber);
        Assert.Equal(highest, (string?)(await cluster.GetAsync("coordinator", "/_api/collection/b/revision")).Body!["revision"]);
        Assert.Equal(4, (int?)(await cluster.GetAsync("coordinator", "/_api/collection/b/figures")).Body!["count"]);
        Assert.NotEqual(await ChecksumAsync(cluster, "a"), await ChecksumAsync(cluster, "b"));
        await cluster.SendAsync(HttpMethod.Delete, "coordinator", "/_api/document/b/4", "");
        Assert.Equal(await ChecksumAsync(cluster, "a"), await ChecksumAsync(cluster, "b"));
        var renamed = await cluster.SendAsync(HttpMethod.Put, "coordinator", "/_api/collection/a/rename", """{"name":"c"}""");
        Assert.Equal((501, 1470L), (renamed.Status, renamed.ErrorNum));
    }

    [Fact]
    public async Task A_coordinator_upserts_groups_and_traverses_across_shards()
    {
        const string Traversal = "FOR v IN 1..9 OUTBOUND 'c/1' e COLLECT odd = v.n % 2 WITH COUNT INTO n RETURN n";
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await PostAsync(cluster, "/_api/collection", """{"name":"c","numberOfShards":3}""");
        await PostAsync(cluster, "/_api/collection", """{"name":"e","numberOfShards":3,"type":3}""");
        var written = await QueryAsync(cluster, """
            FOR n IN 1..6
              UPSERT { n } INSERT { _key: TO_STRING(n), n } UPDATE {} IN c
              FILTER n > 1
              INSERT { _from: CONCAT('c/', n - 1), _to: NEW._id } INTO e
            """);
        Assert.True(written.Status == 201, written.Text);
        Assert.Equal("[3,2]", (await QueryAsync(cluster, $"WITH c {Traversal}")).Body!["result"]!.ToJsonString());
        Assert.Equal(1521, (await QueryAsync(cluster, Traversal)).ErrorNum);
    }

    private static Task<Answer> QueryAsync(TestCluster cluster, string query) =>
        PostAsync(cluster, "/_api/cursor", new JsonObject { ["query"] = query }.ToJsonString());

    private static Task<Answer> PostAsync(TestCluster cluster, string path, string body) =>
        cluster.SendAsync(HttpMethod.Post, "coordinator", path, body);

    private static async Task<string?> ChecksumAsync(TestCluster cluster, string name) =>
        (string?)(await cluster.GetAsync("coordinator", $"/_api/collection/{name}/checksum?withData=true")).Body!["checksum"];
}
