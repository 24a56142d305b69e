using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

public sealed class AgentConfigTests
{
    private const string Leader = """
        {
          "configuration": { "id": "A", "pool": { "A": "tcp://first:1", "B": "tcp://[::1]:2" } },
          "leaderId": "A",
          "term": 7,
          "commitIndex": 42,
          "lastAcked": { "A": { "lastAckedIndex": 42, "lastAckedTime": 0 }, "B": { "lastAckedIndex": 40, "lastAckedTime": 0.25 } }
        }
        """;

    [Fact]
    public void The_configuration_of_a_leader_is_parsed()
    {
        var config = AgentConfig.Parse(JsonNode.Parse(Leader))!;

        Assert.Equal(("A", "A", 7, 42, true), (config.Id, config.LeaderId, config.Term, config.CommitIndex, config.IsLeading));
        Assert.Equal(new AgentProgress(42, TimeSpan.Zero), config.Progress["A"]);
        Assert.Equal(new AgentProgress(40, TimeSpan.FromMilliseconds(250)), config.Progress["B"]);
        Assert.Equal(new Dictionary<string, string> { ["A"] = "tcp://first:1", ["B"] = "tcp://[::1]:2" }, config.Pool);
    }

    [ConformanceFact]
    public void The_reference_configuration_of_a_leader_is_parsed()
    {
        var config = AgentConfig.Parse(ConformanceData.ReadJson("examples/agency-config-leader.json"))!;

        Assert.Equal("AGNT-1a0c7a52-5a0e-4a37-9a4e-0d6e4b0c0a01", config.Id);
        Assert.Equal(config.Id, config.LeaderId);
        Assert.Equal(3, config.Term);
        Assert.Equal(127, config.CommitIndex);
        Assert.True(config.IsLeading);
        Assert.Equal([127, 127, 127], config.Progress.Values.Select(p => p.Index));
        Assert.Equal(52, config.Progress.Values.Max(p => p.TimeSinceLastAck.TotalMilliseconds));
        Assert.Equal(["tcp://127.0.0.1:5001", "tcp://127.0.0.1:5002", "tcp://127.0.0.1:5003"], config.Pool.Values.Order());
    }

    [ConformanceFact]
    public void The_configuration_of_a_single_agent_in_3_10_is_parsed()
    {
        var config = AgentConfig.Parse(ConformanceData.ReadJson("agency-dumps/config.json"))!;

        Assert.Equal(0, config.Term);
        Assert.True(config.IsLeading);
        Assert.Equal("tcp://[::1]:4001", config.Pool[config.Id]);
    }

    [Fact]
    public void A_configuration_without_acknowledgements_is_that_of_a_follower()
    {
        var answer = JsonNode.Parse(Leader)!;
        answer.AsObject().Remove("lastAcked");

        Assert.False(AgentConfig.Parse(answer)!.IsLeading);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("\"starting\"")]
    [InlineData("""{"error":true,"code":503}""")]
    [InlineData("""{"configuration":1}""")]
    public void An_answer_with_an_unexpected_format_is_parsed_as_null(string json) => Assert.Null(AgentConfig.Parse(JsonNode.Parse(json)));

    [Fact]
    public void An_agent_that_has_just_started_knows_no_leader_and_no_other_agents()
    {
        var config = AgentConfig.Parse(JsonNode.Parse("""{"leaderId":"","configuration":{"id":"A"}}"""))!;

        Assert.Equal("", config.LeaderId);
        Assert.Empty(config.Pool);
    }
}
