using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class DataSharingServer : ScenarioServer
{
    public override bool TestsShareData => true;

    protected override SingleServerSpec Configure(SingleServerSpec spec) => base.Configure(spec) with { ResetData = true };
}

/// <summary>Each test finds what the one before has left.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class SharingData(DataSharingServer fixture)
{
    [Test]
    public async Task A_creates_a_collection() =>
        Check.True((await fixture.Server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "orders" })).IsSuccess);

    [Test]
    public async Task B_finds_it() => Check.True((await fixture.Server.SendAsync(HttpMethod.Get, "/_api/collection/orders")).IsSuccess);
}
