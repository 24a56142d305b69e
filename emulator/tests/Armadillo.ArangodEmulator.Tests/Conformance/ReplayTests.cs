using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Tests.Agency.Store;

namespace Armadillo.ArangodEmulator.Tests.Conformance;

public sealed class ReplayTests
{
    public static TheoryData<string> Names => [.. LogReplay.Names];

    [Theory]
    [InlineData("observe")]
    [InlineData("unobserve")]
    public void A_replay_ignores_an_operation_that_only_old_logs_contain(string name)
    {
        var entry = Trees.Transaction($$$"""[{"/a":{"op":"{{{name}}}","url":"http://observer.invalid"},"/b":{"op":"increment"}}]""");
        Assert.Equal("""{"b":2}""", Trees.Text(Operations.Apply(Trees.Tree("""{"b":1}"""), entry.Operations, oldLog: true)));
    }

    [ConformanceTheory]
    [MemberData(nameof(Names))]
    public void A_recorded_log_leads_to_the_recorded_tree(string name)
    {
        var replay = LogReplay.Run(name);
        Assert.Empty(replay.Refused);
        Assert.Empty(replay.Differences);
    }

    [ConformanceFact]
    public void A_tree_that_was_recorded_without_its_log_is_kept_as_it_is()
    {
        var recorded = ConformanceData.ReadJson("agency-dumps/agency_dump.3.10.json")["agency"]!;
        Assert.True(JsonNode.DeepEquals(recorded, JsonNode.Parse(Trees.Text(Trees.Tree(recorded.ToJsonString())))));
    }
}
