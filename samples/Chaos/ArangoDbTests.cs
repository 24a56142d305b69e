using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Chaos;

namespace ChaosRuns;

/// <summary>The emulator runs unless ARMADILLO_ARANGOD names another server.</summary>
[AllowLinkFaults]
public sealed class Agents : AgencyFixture
{
    protected override AgencySpec Configure(AgencySpec spec) =>
        spec with { Arangod = spec.Arangod ?? Arangod.Emulator() };
}

[AllowLinkFaults]
public sealed class Cluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) =>
        spec with { Arangod = spec.Arangod ?? Arangod.Emulator(), FastFailover = true };
}

public sealed class AgencyTests(Agents agents, IAgency agency, ITestOutputHelper output) : IClassFixture<Agents>
{
    [Fact]
    public async Task The_agency_loses_no_write()
    {
        var sets = AgencyPath.Root / "arango/Testing";
        var workload = Workload.Set(
            add: (_, set, value, token) => agency.SetAsync(sets / set / value, true, token),
            read: async (_, set, token) => (await agency.ReadAsync(sets / set, token))!.AsObject().Select(entry => entry.Key));

        var report = await Chaos.On(agents.Topology)
            .With(Nemesis.Partition(Target.Leader).UntilFailover(), Nemesis.Kill(Target.Minority))
            .Run(workload, clients: 3)
            .CheckAsync(ShortRun.Duration, ShortRun.Options);

        output.WriteLine(report.ToString());
    }
}

public sealed class ClusterTests(Cluster cluster, ITestOutputHelper output) : IClassFixture<Cluster>
{
    private const string Collection = "/_api/document/registers";

    [Fact]
    public async Task Replicated_documents_are_linearizable()
    {
        await cluster.Coordinators[0].CreateCollectionAsync("registers", new() { ["numberOfShards"] = 2, ["replicationFactor"] = 2 });

        var report = await Chaos.On(cluster.Topology)
            .With(Nemesis.Kill(Target.One.Of("dbserver")), Nemesis.Suspend(Target.Leader))
            .Run(Workload.Register(ReadAsync, WriteAsync, keys: 4), clients: 4)
            .CheckAsync(ShortRun.Duration, ShortRun.Options);

        output.WriteLine(report.ToString());
    }

    private async Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken token)
    {
        const int DocumentNotFound = 1202;
        var response = await client.Pick(cluster.Coordinators).SendAsync(HttpMethod.Get, $"{Collection}/{key}", null, token);
        return response.IsSuccess ? (string?)response.Json!["value"]
            : response.ErrorNumber == DocumentNotFound ? null
            : throw new IOException(response.ToString());
    }

    private async Task WriteAsync(ChaosClient client, string key, string value, CancellationToken token)
    {
        var document = new JsonObject { ["_key"] = key, ["value"] = value };
        var coordinator = client.Pick(cluster.Coordinators);
        var response = await coordinator.SendAsync(HttpMethod.Post, $"{Collection}?overwriteMode=replace", document, token);
        if (!response.IsSuccess)
        {
            throw new IOException(response.ToString());
        }
    }
}
