using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.Scenarios;

public sealed class LeavingServer : ScenarioServer;

/// <summary>Tests that leave things behind, each followed by one that must not see them.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Leaving(LeavingServer fixture, IFailurePoints failurePoints)
{
    [Test]
    public Task A_leaves_a_database() => CreateAsync("/_api/database", new JsonObject { ["name"] = "orders" });

    [Test]
    public async Task B_sees_no_database() => Expect(await fixture.Server.GetAsync("/_api/database"), """["_system"]""");

    [Test]
    public async Task C_leaves_a_failure_point_set_over_http() =>
        await fixture.Server.SendAsync(HttpMethod.Put, "/_admin/debug/failat/RocksDBCollection::removeFail1Always");

    [Test]
    public async Task D_sees_no_failure_point() => Check.Empty(await failurePoints.ListAsync(fixture.Server));

    [Test]
    public async Task E_forgets_a_handle() => await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail2Always");

    [Test]
    public async Task F_sees_no_failure_point() => Check.Empty(await failurePoints.ListAsync(fixture.Server));

    [Test]
    public async Task G_leaves_a_collection_and_a_user()
    {
        await CreateAsync("/_api/collection", new JsonObject { ["name"] = "things" });
        await CreateAsync("/_api/user", new JsonObject { ["user"] = "somebody", ["passwd"] = "" });
    }

    [Test]
    public async Task H_sees_neither()
    {
        Check.True((await fixture.Server.SendAsync(HttpMethod.Get, "/_api/collection/things")).Status == 404);
        Check.True((await fixture.Server.SendAsync(HttpMethod.Get, "/_api/user/somebody")).Status == 404);
    }

    [Test]
    public async Task I_cleans_up_after_itself()
    {
        await CreateAsync("/_api/collection", new JsonObject { ["name"] = "things" });
        await using var point = await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));
        await fixture.Server.SendAsync(HttpMethod.Delete, "/_api/collection/things");
    }

    private async Task CreateAsync(string path, JsonObject body)
    {
        var answer = await fixture.Server.SendAsync(HttpMethod.Post, path, body);
        Check.True(answer.IsSuccess, answer.ToString());
    }

    private static void Expect(JsonNode answer, string result) => Check.Equal(result, answer["result"]!.ToJsonString());
}
