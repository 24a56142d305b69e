using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using Xunit.Abstractions;

namespace Armadillo.Testing.ArangoDb.Tests.Baselines;

public sealed class ResetConformanceTests(ITestOutputHelper output)
{
    [Fact]
    [Slow]
    public async Task Every_kind_of_change_to_a_single_server_is_undone()
    {
        var basic = await RunAsync<Shop.BasicsOnSingleServer>(Shop.BasicChanges, rounds: 1, crashes: true);
        var result = await RunAsync<Shop.OnSingleServer>([.. Shop.FurtherChanges, .. Shop.SlowChanges], rounds: 4);

        Assert.Equal((0, 0), (basic.FreshTopologies, result.FreshTopologies));
        Assert.InRange(result.SlowResets, Shop.SlowChanges.Count, int.MaxValue);
    }

    [Fact]
    [Slow]
    public async Task Every_kind_of_change_to_a_cluster_is_undone_in_place()
    {
        var basic = await RunAsync<Shop.BasicsOnCluster>(Shop.BasicChanges, rounds: 1, crashes: true);
        var further = await RunAsync<Shop.OnCluster>(Shop.FurtherChanges, rounds: 4);

        Assert.Equal((0, 0), (basic.FreshTopologies, further.FreshTopologies));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Slow]
    public async Task Every_kind_of_change_to_a_large_collection_is_undone_in_place(bool isCluster)
    {
        var result = isCluster
            ? await RunAsync<LargeCatalog.OnCluster>(LargeCatalog.Changes, rounds: 2)
            : await RunAsync<LargeCatalog.OnSingleServer>(LargeCatalog.Changes, rounds: 6);

        Assert.Equal(0, result.FreshTopologies);
    }

    [Fact]
    [Slow]
    public async Task Every_kind_of_change_to_an_agency_is_undone_in_place()
    {
        StateChange<ArangoTopology>[] changes =
        [
            Write("set a new key", new AgencyPath("other/a b/c").Set(1)),
            Write("set a key next to the marks of the tests", new AgencyPath("arango/Testing").Set(new JsonObject())),
            Write("set a hidden key", new AgencyPath("service/.hidden").Set(true)),
            Write("change an array", new AgencyPath("service/members").Push("c")),
            Write("replace an object", new AgencyPath("service/settings").Set("text")),
            Write("set null", new AgencyPath("service/settings/size").Set(null)),
            Write("delete a tree", new AgencyPath("service").Delete()),
            Write("change the plan", (AgencyPath.Plan / "Name").Set("new")),
            Write("take a lock", new AgencyPath("service/lock").WriteLock("test")),
            new("set a transient key", static (arango, _, token) => ((ArangoAgency)arango).Agency.Transient.SetAsync("beat", 1, token))
            {
                IsFast = true,
            },
        ];

        var result = await RunAsync<SeededAgency>(changes, rounds: 6);

        Assert.Equal(0, result.FreshTopologies);

        static StateChange<ArangoTopology> Write(string name, AgencyOperation operation) =>
            new(name, (arango, _, token) => ((ArangoAgency)arango).Agency.WriteAsync([operation], null, token)) { IsFast = true };
    }

    private async Task<ResetConformanceResult> RunAsync<TFixture>(
        IReadOnlyList<StateChange<ArangoTopology>> changes, int rounds, bool crashes = false)
        where TFixture : ITopologyFixture, new()
    {
        var suite = new ResetConformance<ArangoTopology>
        {
            Changes = changes,
            Rounds = ResetRounds.Or(rounds),
            FaultShare = 0.4,
            CrashDuringReset = crashes,
            Log = output.WriteLine,
        };
        var result = await suite.RunAsync<TFixture>();
        output.WriteLine(result.ToString());
        return result;
    }

    private sealed class SeededAgency : AgencyFixture
    {
        protected override AgencySpec Configure(AgencySpec spec) => spec with { Arangod = Lab.TestedArangod };

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            var service = JsonNode.Parse("""{"members":["a","b"],"settings":{"size":3,"empty":{}}}""");
            await Agency.SetAsync("service", service, cancellationToken);
            await Agency.SetAsync(AgencyPath.Plan / "Name", "old", cancellationToken);
        }
    }
}
