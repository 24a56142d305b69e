using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Cluster;

[Slow]
public sealed class ForwardingTests
{
    private const string ForwardedTo = "x-arango-request-forwarded-to";

    [Fact]
    public async Task Cursors_of_one_coordinator_are_reached_through_the_other_one()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await cluster.StartCoordinator("other").WaitUntilReadyAsync();
        var (first, other, root) = (cluster.Port("coordinator"), cluster.Port("other"), Requests.Basic("root", ""));

        var opened = await Requests.SendAsync(HttpMethod.Post, other, "/_api/cursor", root, """{"query":"FOR x IN [1,2,3] RETURN x","batchSize":2}""");
        var next = await Requests.SendAsync(HttpMethod.Post, first, $"/_api/cursor/{(string?)opened.Body!["id"]}", root);
        Assert.Equal("[3]", next.Body!["result"]!.ToJsonString());
        Assert.Equal(cluster.IdOf("other"), next.Headers.GetValues(ForwardedTo).Single());
        Assert.False((await Requests.SendAsync(HttpMethod.Get, first, "/_api/version", root)).Headers.Contains(ForwardedTo));
        Assert.Contains(
            "arangodb_network_forwarded_requests_total{role=\"COORDINATOR\"} 1\n", await Requests.TextAsync(first, "/_admin/metrics/v2", root), StringComparison.Ordinal);
    }
}
