using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.ArangoDb.Tests.Wire;

public sealed class RecordingTests
{
    [Fact]
    [Slow]
    public async Task A_recording_of_a_cluster_has_the_requests_of_clients_and_not_those_between_servers()
    {
        await using var cluster = new ObservedCluster();
        await cluster.StartAsync();
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders");

        var sent = await cluster.RecordRequestsAsync(async () =>
        {
            await coordinator.InsertAsync("orders", new JsonObject { ["_key"] = "tea" });
            await SendAsync("GET", "document/orders/coffee");
            await SendAsync("POST", "document/orders", """[{"_key":"tea"},{"_key":"milk"},{}]""");
            var id = $"{(await SendAsync("POST", "transaction/begin", """{"collections":{"write":"orders"}}"""))["result"]!["id"]}";
            await SendAsync("POST", "cursor", """{"query":"FOR o IN orders FILTER o._key IN ['tea', 'milk'] REMOVE o IN orders"}""", id);
            await SendAsync("PUT", $"transaction/{id}");
        });

        Assert.Equal(
            """
            : POST /_db/*/_api/document/orders [1 row]
            : GET /_db/*/_api/document/orders/* [error 1202]
            : POST /_db/*/_api/document/orders [error 1210]
             (transaction 1): POST /_db/*/_api/transaction/begin
             (transaction 1): FOR o IN orders FILTER o._key IN [?] REMOVE o IN orders [2 rows]
             (transaction 1): PUT /_db/*/_api/transaction/*
            """,
            string.Join('\n', sent).Replace(coordinator.Instance.Name, "", StringComparison.Ordinal));
        Assert.Equal([2, 2], sent.Where(Requests.Containing("milk")).Select(entry => entry.RowCount));
        sent.AssertNothingLeftOpen();
        Assert.Matches("named 'carts'", Assert.Throws<RequestAssertionException>(() => sent.Where(Requests.Reading("carts"))).Message);

        await coordinator.InsertAsync("orders", new JsonObject { ["note"] = new string('x', 600_000) });
        await coordinator.InsertAsync("orders", new JsonObject());
        var pages = await cluster.RecordRequestsAsync(async () =>
        {
            var cursor = await SendAsync("POST", "cursor", """{"query":"FOR o IN orders RETURN o","batchSize":2}""");
            await SendAsync("POST", $"cursor/{cursor["id"]}");
        });
        Assert.Equal([2, 1], pages.Select(entry => entry.RowCount));

        async Task<JsonNode> SendAsync(string method, string route, string? body = null, string? transaction = null)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), $"_api/{route}");
            request.Content = body is null ? null : new StringContent(body);
            request.Headers.Add("x-arango-trx-id", transaction is null ? [] : [transaction]);
            using var response = await coordinator.Database.HttpClient.SendAsync(request);
            return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        }
    }

    [Fact]
    public async Task A_fixture_whose_clients_could_go_around_the_link_is_refused()
    {
        await using var server = new Fixtures.PlainFixtureTests.WithPreferredPort();
        await server.StartAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => server.RecordRequestsAsync(() => Task.CompletedTask));

        Assert.Contains("[ObserveConnections]", failure.Message, StringComparison.Ordinal);
    }

    private sealed class ObservedCluster : ClusterFixture
    {
        protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Arangod = Lab.TestedArangod, Agents = 1 };
    }
}
