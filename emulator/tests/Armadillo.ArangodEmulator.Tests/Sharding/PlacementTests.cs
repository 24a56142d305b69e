using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Sharding;

namespace Armadillo.ArangodEmulator.Tests.Sharding;

public sealed class PlacementTests
{
    [Fact]
    public void Every_server_can_lead_the_first_shard_of_a_database()
    {
        var tree = (ObjectValue)Value.From(JsonNode.Parse("""{"Current":{"DBServers":{"a":"none","b":"none","c":"none"}}}"""));

        var leaders = Enumerable.Range(0, 200).Select(_ => new Placement(tree, []).Next(replicationFactor: 2)[0]);

        Assert.Equal(["a", "b", "c"], leaders.Distinct().Order(StringComparer.Ordinal));
    }
}
