using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Users;

[Slow]
public sealed class ClusterUserTests
{
    [Fact]
    public async Task A_user_that_one_coordinator_makes_may_do_with_another_what_was_granted_and_no_more()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await cluster.StartCoordinator("second").WaitUntilReadyAsync();
        var before = (int?)await cluster.ReadAgencyAsync("arango", "Sync", "UserVersion");
        Assert.Equal(200, (await Requests.GetAsync(cluster.Port("second"), "/_api/user/root", Requests.Basic("root", ""))).Status);
        Assert.Equal(201, (await PostAsync(cluster, "/_api/database", """{"name":"shop"}""")).Status);
        Assert.Equal(201, (await PostAsync(cluster, "/_api/user", """{"user":"eve","passwd":"secret"}""")).Status);
        Assert.Equal(409, (await PostAsync(cluster, "/_api/user", """{"user":"eve","passwd":"other"}""")).Status);
        Assert.Equal(200, (await cluster.SendAsync(HttpMethod.Put, "coordinator", "/_api/user/eve/database/shop", """{"grant":"ro"}""")).Status);
        Assert.Equal(before + 2, (int?)await cluster.ReadAgencyAsync("arango", "Sync", "UserVersion"));

        var port = cluster.Port("second");
        var entered = await Requests.UntilAsync(
            () => Requests.SendAsync(HttpMethod.Post, port, "/_open/auth", null, """{"username":"eve","password":"secret"}"""), static a => a.Status == 200);
        var token = $"bearer {(string?)entered.Body!["jwt"]}";
        var shown = await Requests.UntilAsync(() => Requests.GetAsync(port, "/_api/database/user", token), static a => a.Status == 401);
        Assert.Equal(11, shown.ErrorNum);
        Assert.Equal(200, (await Requests.GetAsync(port, "/_db/shop/_api/collection", token)).Status);
        var forbidden = await Requests.SendAsync(HttpMethod.Post, port, "/_db/shop/_api/collection", token, """{"name":"c"}""");
        Assert.Equal((403, 11L), (forbidden.Status, forbidden.ErrorNum));

        Assert.Equal(202, (await cluster.SendAsync(HttpMethod.Delete, "coordinator", "/_api/user/eve", "")).Status);
        await Requests.UntilAsync(() => Requests.GetAsync(port, "/_db/shop/_api/collection", token), static a => a.Status == 401);
        Assert.Equal(404, (await Requests.GetAsync(port, "/_api/user/eve", cluster.Token)).Status);
    }

    [Fact]
    public async Task Grants_that_two_coordinators_make_at_once_for_one_user_are_all_kept()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await cluster.StartCoordinator("second").WaitUntilReadyAsync();
        Assert.Equal(201, (await PostAsync(cluster, "/_api/user", """{"user":"eve"}""")).Status);
        await Requests.UntilAsync(() => cluster.GetAsync("second", "/_api/user/eve"), static a => a.Status == 200);

        string[] names = [.. Enumerable.Range(0, 20).Select(static i => $"shop{i}")];
        var answers = await Task.WhenAll(names.Select((n, i) => cluster.SendAsync(
            HttpMethod.Put, i % 2 == 0 ? "coordinator" : "second", $"/_api/user/eve/database/{n}", """{"grant":"ro"}""")));
        Assert.All(answers, static a => Assert.Equal(200, a.Status));
        Assert.Equal(200, (await PostAsync(cluster, "/_admin/auth/reload", "")).Status);
        foreach (var name in names)
        {
            Assert.Equal("ro", (string?)(await cluster.GetAsync("coordinator", $"/_api/user/eve/database/{name}")).Body!["result"]);
        }
    }

    [Fact]
    public async Task Until_its_heartbeat_a_coordinator_lists_a_dropped_database_and_needs_a_reload_for_a_new_user()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAllAsync();
        await cluster.StartCoordinator("second", "--emulator.heartbeat-interval", "3600000").WaitUntilReadyAsync();
        Assert.Equal(200, (await cluster.GetAsync("second", "/_api/user/root")).Status);

        Assert.Equal(201, (await PostAsync(cluster, "/_api/database", """{"name":"shop","users":[{"username":"eve"}]}""")).Status);
        Assert.Equal(200, (await cluster.GetAsync("second", "/_db/shop/_api/version")).Status);
        Assert.Equal(401, (await LogInAsync()).Status);
        Assert.Equal(200, (await cluster.SendAsync(HttpMethod.Post, "second", "/_admin/auth/reload", "")).Status);
        Assert.Equal(200, (await LogInAsync()).Status);

        Assert.Equal(200, (await cluster.SendAsync(HttpMethod.Delete, "coordinator", "/_api/database/shop", "")).Status);
        await Requests.UntilAsync(() => cluster.GetAsync("second", "/_db/shop/_api/version"), static a => a.Status == 404);
        Assert.Contains("shop", (await cluster.GetAsync("second", "/_api/database")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("shop", (await cluster.GetAsync("coordinator", "/_api/database")).Text, StringComparison.Ordinal);

        Task<Answer> LogInAsync() => Requests.GetAsync(cluster.Port("second"), "/_db/shop/_api/version", Requests.Basic("eve", ""));
    }

    private static Task<Answer> PostAsync(TestCluster cluster, string path, string body) =>
        cluster.SendAsync(HttpMethod.Post, "coordinator", path, body);
}
