using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

public sealed class AgencyTreeTests
{
    /// <summary>Dumps of real agencies with their complete logs.</summary>
    [ConformanceTheory]
    [InlineData("3.6")]
    [InlineData("3.8")]
    public void Applying_the_log_of_a_real_agency_produces_its_recorded_tree(string version)
    {
        var dump = ConformanceData.ReadJson($"agency-dumps/agency_dump.{version}.json");
        var tree = new AgencyTree([]);

        foreach (var entry in dump["log"]!.AsArray())
        {
            Assert.True(tree.TryApply(entry!["request"]!.AsObject()), entry.ToJsonString());
        }

        Assert.True(JsonNode.DeepEquals(dump["agency"], tree.Root));
    }

    [Theory]
    [InlineData("{}", """{"/a/b":{"op":"set","new":{"c":1}}}""", """{"a":{"b":{"c":1}}}""")]
    [InlineData("""{"a":1}""", """{"a/b":"without an operation"}""", """{"a":{"b":"without an operation"}}""")]
    [InlineData("{}", """{"a/b":2,"a":{"c":1}}""", """{"a":{"b":2,"c":1}}""")]
    [InlineData("""{"a":{"b":1,"c":2}}""", """{"a/b":{"op":"delete"},"x/y":{"op":"delete"}}""", """{"a":{"c":2}}""")]
    [InlineData("""{"a":1,"b":1}""", """{"a":{"op":"increment","step":4},"b":{"op":"decrement"}}""", """{"a":5,"b":0}""")]
    [InlineData("""{"a":[1]}""", """{"a":{"op":"push","new":2},"b":{"op":"push","new":3}}""", """{"a":[1,2],"b":[3]}""")]
    [InlineData("""{"a":[1,2]}""", """{"a":{"op":"push-queue","new":3,"len":2}}""", """{"a":[2,3]}""")]
    [InlineData("""{"a":[1]}""", """{"a":{"op":"prepend","new":0}}""", """{"a":[0,1]}""")]
    [InlineData("""{"a":[1,2],"b":[1,2]}""", """{"a":{"op":"pop"},"b":{"op":"shift"}}""", """{"a":[1],"b":[2]}""")]
    [InlineData("""{"a":[7,8],"b":[7,8]}""", """{"a":{"op":"erase","val":8},"b":{"op":"erase","pos":0}}""", """{"a":[7],"b":[8]}""")]
    [InlineData("""{"a":[7,8]}""", """{"a":{"op":"replace","val":7,"new":9}}""", """{"a":[9,8]}""")]
    [InlineData("{}", """{"a":{"op":"read-lock","by":"x"},"b":{"op":"write-lock","by":"y"}}""", """{"a":["x"],"b":"y"}""")]
    [InlineData("""{"a":["x","y"]}""", """{"a":{"op":"read-unlock","by":"x"}}""", """{"a":["y"]}""")]
    [InlineData("""{"a":["x"],"b":"y"}""", """{"a":{"op":"read-unlock","by":"x"},"b":{"op":"write-unlock","by":"y"}}""", "{}")]
    [InlineData("""{"a":1}""", """{"a":{"op":"observe"},"b":{"op":"unobserve"}}""", """{"a":1}""")]
    public void A_log_entry_changes_the_tree(string before, string operations, string after)
    {
        var tree = new AgencyTree(JsonNode.Parse(before)!.AsObject());

        Assert.True(tree.TryApply(JsonNode.Parse(operations)!.AsObject()));

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(after), tree.Root), tree.Root.ToJsonString());
    }

    [Fact]
    public void TryApply_returns_false_for_an_unknown_operation() =>
        Assert.False(new AgencyTree([]).TryApply(new JsonObject { ["a"] = new JsonObject { ["op"] = "sort" } }));

    [Fact]
    public void An_incremented_number_can_be_read_as_an_int()
    {
        var tree = new AgencyTree([]);

        Assert.True(tree.TryApply(new JsonObject { ["a"] = new JsonObject { ["op"] = "increment" } }));

        Assert.Equal(1, tree.Root["a"]!.GetValue<int>());
    }
}
