using Armadillo.ArangodEmulator.Tests.Agency;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Cluster;

[Slow]
public sealed class ClusterQuestionTests(OneCluster one) : IClassFixture<OneCluster>
{
    private readonly TestCluster _cluster = one.Running;

    [Fact]
    public async Task The_foxxmaster_says_that_it_has_seen_the_queues()
    {
        await Eventually.Async(async () => (await _cluster.ReadAgencyAsync("arango", "Current", "FoxxmasterQueueupdate"))?.ToJsonString() == "false");
        await _cluster.WriteAgencyAsync("/arango/Current/FoxxmasterQueueupdate", "true");
        await Eventually.Async(async () => (await _cluster.ReadAgencyAsync("arango", "Current", "FoxxmasterQueueupdate"))?.ToJsonString() == "false");
    }

    [Fact]
    public async Task Who_may_only_read_cannot_change_what_the_supervision_does()
    {
        await _cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/user", """{"user":"reader","passwd":""}""");
        await _cluster.SendAsync(HttpMethod.Put, "coordinator", "/_api/user/reader/database/_system", """{"grant":"ro"}""");
        var reader = Requests.Basic("reader", "");
        var db1 = _cluster.IdOf("db1");
        foreach (var (method, command, body) in new[]
        {
            ("GET", "maintenance", ""), ("PUT", "maintenance", "\"on\""), ("PUT", $"maintenance/{db1}", """{"mode":"maintenance"}"""),
            ("POST", "removeServer", $"\"{db1}\""), ("POST", "cleanOutServer", $$"""{"server":"{{db1}}"}"""), ("GET", "queryAgencyJob?id=1", ""),
        })
        {
            var answer = await Requests.SendAsync(HttpMethod.Parse(method), _cluster.Port("coordinator"), $"/_admin/cluster/{command}", reader, body);
            Assert.Equal((command, 403, 403L), (command, answer.Status, answer.ErrorNum));
        }

        Assert.Equal(200, (await Requests.GetAsync(_cluster.Port("coordinator"), "/_admin/cluster/health", reader)).Status);
    }

    [Fact]
    public async Task Heartbeats_of_db_servers_say_how_their_storage_is()
    {
        var stores = (await _cluster.GetAsync("agent", "/_api/agency/stores")).Body!;
        var states = stores["transient"]![0]!["arango"]!["Sync"]!["ServerStates"]!;
        var health = states[_cluster.IdOf("db1")]!["health"]!.AsObject();
        Assert.Equal(
            ["backgroundError", "freeDiskSpaceBytes", "freeDiskSpacePercent", "status"], health.Select(static x => x.Key).Order(StringComparer.Ordinal));
        Assert.Equal("GOOD", (string?)health["status"]);
        Assert.InRange((double)health["freeDiskSpacePercent"]!, 0, 1);
        Assert.Null(states[_cluster.IdOf("coordinator")]!["health"]);
    }

    [Fact]
    public async Task A_collection_is_loaded_unloaded_and_counted_anew_without_a_change()
    {
        await MakeAsync("idle", shards: 2, copies: 1);
        await _cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/document/idle", "[{},{},{}]");
        Assert.Equal(3, (int?)(await PutAsync("load")).Body!["count"]);
        Assert.Equal((await _cluster.GetAsync("coordinator", "/_api/collection/idle")).Text, (await PutAsync("unload")).Text);
        Assert.Equal("""{"error":false,"code":200,"result":true}""", (await PutAsync("recalculateCount")).Text);

        Task<Answer> PutAsync(string what) => _cluster.SendAsync(HttpMethod.Put, "coordinator", $"/_api/collection/idle/{what}", "");
    }

    [Theory]
    [InlineData("", 601)]
    [InlineData("/health/of/all", 601)]
    [InlineData("/health/all", 400)]
    [InlineData("/nonsense", 400)]
    public async Task A_command_that_is_none_is_a_bad_request(string command, long number)
    {
        Assert.Equal((400, number), Brief(await _cluster.GetAsync("coordinator", "/_admin/cluster" + command)));
    }

    private static (int, long?) Brief(Answer answer) => (answer.Status, answer.ErrorNum);

    private async Task MakeAsync(string name, int shards, int copies)
    {
        var body = $$"""{"name":"{{name}}","numberOfShards":{{shards}},"replicationFactor":{{copies}}}""";
        Assert.Equal(200, (await _cluster.SendAsync(HttpMethod.Post, "coordinator", "/_api/collection", body)).Status);
    }
}
