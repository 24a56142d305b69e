using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Tests.Health;

public sealed class ServerHealthRecordTests
{
    [Fact]
    public void The_health_of_every_server_is_read() => Assert.Equal(
        [
            new ServerHealthRecord("PRMR-1", "DBServer", "db", "tcp://db:1", ServerHealth.Bad, "STOPPING"),
            new ServerHealthRecord("AGNT-1", "Agent", null, "tcp://agent:2", ServerHealth.Good, null),
        ],
        Parse("""
            {
              "Health": {
                "PRMR-1": { "Role": "DBServer", "ShortName": "db", "Endpoint": "tcp://db:1", "Status": "BAD", "SyncStatus": "STOPPING" },
                "AGNT-1": { "Role": "Agent", "Endpoint": "tcp://agent:2", "Status": "GOOD" }
              }
            }
            """));

    [ConformanceFact]
    public void The_health_of_every_server_in_the_reference_response_is_read() => Assert.Equal(
        [
            new ServerHealthRecord("CRDN-5f9a1c12-1111-4c1e-8a11-000000000001", "Coordinator", "Coordinator0001", "tcp://127.0.0.1:7001", ServerHealth.Good, "SERVING"),
            new ServerHealthRecord("PRMR-5f9a1c12-2222-4c1e-8a11-000000000001", "DBServer", "DBServer0001", "tcp://127.0.0.1:6001", ServerHealth.Failed, "SERVING"),
            new ServerHealthRecord("AGNT-1a0c7a52-5a0e-4a37-9a4e-0d6e4b0c0a01", "Agent", null, "tcp://127.0.0.1:5001", ServerHealth.Good, null),
        ],
        ServerHealthRecord.ParseAll(ConformanceData.ReadJson("examples/cluster-health.json")));

    [Theory]
    [InlineData("GOOD", ServerHealth.Good)]
    [InlineData("BAD", ServerHealth.Bad)]
    [InlineData("FAILED", ServerHealth.Failed)]
    [InlineData("UNCLEAR", ServerHealth.Unknown)]
    [InlineData("good", ServerHealth.Unknown)]
    public void Only_exact_status_names_are_recognized(string status, ServerHealth expected) =>
        Assert.Equal(expected, Assert.Single(Parse("""{"Health":{"PRMR-1":{"Status":"?"}}}""".Replace("?", status, StringComparison.Ordinal))).Health);

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"Health":[]}""")]
    [InlineData("""{"Health":{"PRMR-1":null}}""")]
    public void An_answer_without_servers_returns_an_empty_list(string json) => Assert.Empty(Parse(json));

    [Fact]
    public void Missing_fields_are_allowed() =>
        Assert.Equal(new ServerHealthRecord("PRMR-1", "", null, "", ServerHealth.Unknown, null), Assert.Single(Parse("""{"Health":{"PRMR-1":{}}}""")));

    private static IReadOnlyList<ServerHealthRecord> Parse(string json) => ServerHealthRecord.ParseAll(JsonNode.Parse(json));
}
