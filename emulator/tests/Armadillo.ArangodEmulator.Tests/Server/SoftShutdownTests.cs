using Armadillo.ArangodEmulator.Tests.Cluster;

namespace Armadillo.ArangodEmulator.Tests.Server;

[Slow]
public sealed class SoftShutdownTests
{
    [Fact]
    public async Task A_coordinator_waits_until_its_cursors_are_read_and_takes_no_new_ones()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        var clear = (await cluster.GetAsync("coordinator", "/_admin/shutdown")).Body!;
        Assert.Equal((false, true), ((bool)clear["softShutdownOngoing"]!, (bool)clear["allClear"]!));

        const string Query = """{"query":"FOR x IN [1,2,3] RETURN x","batchSize":2}""";
        var opened = await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/cursor", Query);
        Assert.Equal(200, (await cluster.SendAsync(HttpMethod.Delete, "coordinator", "/_admin/shutdown?soft=true", "")).Status);
        await cluster["coordinator"].WaitForAsync("[fedd2]");

        // It has looked and found that somebody still reads.
        Assert.Contains("\"AQLcursors\":1", await cluster["coordinator"].WaitForAsync("[ffeec]"), StringComparison.Ordinal);
        var progress = (await cluster.GetAsync("coordinator", "/_admin/shutdown")).Body!;
        Assert.Equal((true, false), ((bool)progress["softShutdownOngoing"]!, (bool)progress["allClear"]!));
        Assert.Equal(503, (await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/cursor", Query)).Status);

        Assert.Equal(200, (await cluster.SendAsync(HttpMethod.Post, "coordinator", $"/_api/cursor/{(string?)opened.Body!["id"]}", "")).Status);
        await cluster["coordinator"].WaitForAsync("[ffeed]");
        Assert.Equal(0, await cluster["coordinator"].WaitForExitAsync());
    }
}
