using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Cluster;

[Slow]
public sealed class ReadOnlyTests
{
    [Fact]
    public async Task Read_only_mode_is_seen_by_every_server_of_the_cluster()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        var set = await cluster.SendAsync(HttpMethod.Put, "coordinator", "/_admin/server/mode", """{"mode":"readonly"}""");
        Assert.Equal((200, "readonly"), (set.Status, (string?)set.Body!["mode"]));
        foreach (var name in (string[])["db1", "db2"])
        {
            await Requests.UntilAsync(() => cluster.GetAsync(name, "/_admin/server/mode"), static a => (string?)a.Body!["mode"] == "readonly");
        }

        var refused = await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/database", """{"name":"shop"}""");
        Assert.Equal((403, 1004L), (refused.Status, refused.ErrorNum));
        Assert.Equal("readonly", (string?)(await Requests.GetAsync(cluster.Port("coordinator"), "/_admin/server/availability")).Body!["mode"]);
        await cluster.SendAsync(HttpMethod.Put, "coordinator", "/_admin/server/mode", """{"mode":"default"}""");
        await Requests.UntilAsync(() => cluster.GetAsync("db1", "/_admin/server/mode"), static a => (string?)a.Body!["mode"] == "default");
        Assert.Equal(201, (await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/database", """{"name":"shop"}""")).Status);
    }
}
