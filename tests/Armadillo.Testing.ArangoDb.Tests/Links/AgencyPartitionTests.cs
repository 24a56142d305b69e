using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Links;

[Slow]
public sealed class AgencyPartitionTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task An_isolated_leader_is_replaced_and_catches_up_after_the_partition()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { AllowLinkFaults = true });
        await arango.Agency.SetAsync("testing/before", 1);
        var old = await arango.Agency.WaitForLeaderAsync();
        var term = (await arango.Agency.GetConfigAsync(old)).Term;
        var others = arango.Agents.Where(a => a != old).ToList();

        await using (await arango.Faults.PartitionAsync([old], [.. others]))
        {
            var lost = TryWriteAsync(old, "testing/lost");
            await WriteThroughNewLeaderAsync(arango, others, after: term, "testing/during");
            Assert.NotEqual(200, await lost);
            Assert.NotEqual(200, await TryWriteAsync(old, "testing/lost"));
        }

        await arango.Topology.WaitAsync(Condition.When("all agents agree", async (_, token) => CheckAgreement(await GetConfigsAsync(arango, token))), WaitTimeout);
        var stores = await Task.WhenAll(arango.Agents.Select(a => a.GetAsync("/_api/agency/stores")));
        Assert.All(stores, store => Assert.Equal(stores[0]["read_db"]!.ToJsonString(), store["read_db"]!.ToJsonString()));
        Assert.Equal("1", (await arango.Agency.ReadAsync("testing/before"))?.ToJsonString());
        Assert.Equal("1", (await arango.Agency.ReadAsync("testing/during"))?.ToJsonString());
        Assert.Null(await arango.Agency.ReadAsync("testing/lost"));
        var stop = await arango.StopAsync();
        var errors = arango.Agents.SelectMany(agent => agent.Instance.Log.Tail(15)).Select(line => line.Text);
        Assert.True(
            stop.IsClean,
            string.Join('\n', [.. stop.Instances.Select(one => $"{one}"), .. stop.Problems.Select(e => $"{e}"), .. errors]));
    }

    [Fact]
    public async Task A_redirect_to_a_peer_endpoint_goes_directly_to_the_agent()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { AllowLinkFaults = true });
        var leader = await arango.Agency.WaitForLeaderAsync();
        var follower = arango.Agents.First(a => a != leader);

        var redirect = await WriteAsync(follower, "testing/key", CancellationToken.None);

        Assert.Equal((307, leader.Instance.PeerEndpoint!.Authority), (redirect.Status, redirect.Location!.Authority));
        await leader.StopAsync();
        await arango.Agency.SetAsync("testing/key", "found");
        await leader.RestartAsync();
        Assert.Equal("found", (await arango.Agency.ReadAsync("testing/key"))?.ToString());
    }

    [Fact]
    public async Task Links_work_with_TLS()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { AllowLinkFaults = true, TlsKeyFile = _lab.WriteCertificate() });
        var leader = await arango.Agency.WaitForLeaderAsync();

        await using (await arango.Faults.DelayAsync(from: leader, to: arango.Agents.First(a => a != leader), TimeSpan.FromMilliseconds(20)))
        {
            await arango.Agency.SetAsync("testing/key", "sealed");
        }

        Assert.Equal("https", leader.Instance.PeerEndpoint!.Scheme);
        Assert.Equal("sealed", (await arango.Agency.ReadAsync("testing/key"))?.ToString());
    }

    /// <summary>Waits until one of the agents leads in a later term and acknowledges a write. A new leader may not accept writes yet.</summary>
    private static Task WriteThroughNewLeaderAsync(ArangoAgency arango, IReadOnlyList<ArangoServer> agents, long after, string path) => arango.Topology.WaitAsync(
        Condition.When("another agent leads in a later term and acknowledges a write", async (_, token) =>
        {
            var configs = await Task.WhenAll(agents.Select(a => arango.Agency.GetConfigAsync(a, token)));
            var leader = agents.Zip(configs).FirstOrDefault(a => a.Second.IsLeading && a.Second.LeaderId == a.Second.Id && a.Second.Term > after).First;
            var seen = string.Join(", ", configs.Select(c => $"{c.Id} names '{c.LeaderId}' in term {c.Term}"));
            return leader is null ? (false, seen) : (await TryWriteAsync(leader, path) == 200, $"{leader.Name} leads, {seen}");
        }),
        WaitTimeout);

    private static Task<AgentConfig[]> GetConfigsAsync(ArangoAgency arango, CancellationToken cancellationToken) =>
        Task.WhenAll(arango.Agents.Select(a => arango.Agency.GetConfigAsync(a, cancellationToken)));

    private static (bool IsMet, string Detail) CheckAgreement(AgentConfig[] configs) => (
        configs.Count(c => c.IsLeading) == 1 && configs.DistinctBy(c => (c.LeaderId, c.Term, c.CommitIndex)).Count() == 1,
        string.Join(", ", configs.Select(c => $"{c.Id}: leader '{c.LeaderId}', term {c.Term}, commit index {c.CommitIndex}")));

    /// <summary>Returns the status of the answer, or 0 if there is none within 10 s.</summary>
    private static async Task<int> TryWriteAsync(ArangoServer agent, string path)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(10));
        try
        {
            return (await WriteAsync(agent, path, limit.Token)).Status;
        }
        catch (Exception e) when (e is OperationCanceledException or ArangoRequestException)
        {
            return 0;
        }
    }

    private static Task<ArangoResponse> WriteAsync(ArangoServer agent, string path, CancellationToken cancellationToken) => agent.SendAsync(
        HttpMethod.Post,
        "/_api/agency/write",
        new JsonArray(new JsonArray(new JsonObject { [$"/{path}"] = new JsonObject { ["op"] = "set", ["new"] = 1 } })),
        cancellationToken);
}
