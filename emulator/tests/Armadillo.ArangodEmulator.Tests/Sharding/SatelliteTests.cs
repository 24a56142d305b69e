using Armadillo.ArangodEmulator.Tests.Agency;
using Armadillo.ArangodEmulator.Tests.Cluster;

namespace Armadillo.ArangodEmulator.Tests.Sharding;

[Slow]
public sealed class SatelliteTests
{
    [Fact]
    public async Task A_satellite_collection_comes_to_every_dbserver_that_joins()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        var made = await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/collection", """{"name":"moon","replicationFactor":"satellite"}""");
        Assert.Equal((200, 1, "satellite"), (made.Status, (int)made.Body!["numberOfShards"]!, (string?)made.Body["replicationFactor"]));
        await cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/document/moon", """{"_key":"1"}""");
        var several = await cluster.SendAsync(
            HttpMethod.Post, "coordinator", "/_api/collection", """{"name":"moons","replicationFactor":"satellite","numberOfShards":2}""");
        Assert.Equal((400, 10L), (several.Status, several.ErrorNum));

        await cluster.StartDbServer("db3").WaitUntilReadyAsync();
        await Eventually.Async(async () =>
            (await cluster.ReadAgencyAsync("arango", "Current", "Collections", "_system", (string)made.Body["id"]!))!
                .AsObject().Single().Value!["servers"]!.AsArray().Count == 3);
        Assert.Equal(200, (await cluster.GetAsync("coordinator", "/_api/document/moon/1")).Status);
    }
}
