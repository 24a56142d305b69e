using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Tests.Dumps;

public sealed class AgencyDumpTests
{
    private const string Dump = """
        {
          "index": 8,
          "log": [
            { "_key": "007", "term": 1, "timestamp": "2030-05-06 07:08:09 UTC", "request": { "/arango/Cluster": "first" } },
            { "_key": "008", "term": 2, "request": {} }
          ],
          "agency": {
            "arango": {
              "Cluster": "first",
              "Plan": {
                "Version": 1,
                "DBServers": { "PRMR-a": "none", "PRMR-b": "none" },
                "Collections": {
                  "shop": {
                    "100": { "name": "orders", "shards": { "s101": ["PRMR-a"] } },
                    "200": { "name": "items", "shards": { "s201": ["PRMR-a"] } },
                    "300": { "name": "prices", "shards": { "s301": ["PRMR-a"] } }
                  }
                }
              },
              "Supervision": { "Health": { "PRMR-a": { "Status": "GOOD" }, "PRMR-b": { "Status": "FAILED" } } },
              "Target": {
                "MapUniqueToShortID": { "PRMR-a": { "ShortName": "left" }, "PRMR-b": { "ShortName": "right" } },
                "ToDo": { "4": { "type": "moveShard" } },
                "Pending": { "3": { "type": "failedServer" } },
                "Finished": { "2": { "type": "addFollower" } },
                "Failed": { "1": { "type": "cleanOutServer" } }
              }
            }
          }
        }
        """;

    [Fact]
    public void A_dump_is_parsed_and_survives_a_round_trip()
    {
        var dump = AgencyDump.Parse(Dump);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Dump), JsonNode.Parse(dump.ToString())));
        Assert.Equal(8, dump.Index);
        Assert.Equal(
            [("left", ServerHealth.Good, true), ("right", ServerHealth.Failed, true)],
            dump.Servers.Select(server => (server.ShortName ?? "", server.Health, server.IsPlanned)));
        Assert.Equal([(7L, 1L), (8L, 2L)], dump.Log.Select(entry => (entry.Index, entry.Term)));
        Assert.Equal(new DateTimeOffset(2030, 5, 6, 7, 8, 9, TimeSpan.Zero), dump.Log[0].Time);
    }

    [Fact]
    public void A_dump_needs_neither_an_index_nor_a_log()
    {
        var dump = AgencyDump.Parse("""{"agency":{}}""");

        Assert.Equal(0, dump.Index);
        Assert.Empty(dump.Log);
    }

    [Fact]
    public void Jobs_have_their_state() => Assert.Equal(
        [("4", ClusterJobState.ToDo), ("3", ClusterJobState.Pending), ("2", ClusterJobState.Finished), ("1", ClusterJobState.Failed)],
        AgencyDump.Parse(Dump).Jobs.Select(job => (job.Id, job.State)));

    [Fact]
    public void Comparing_two_clusters_matches_servers_and_collections_by_name_and_groups_equal_differences()
    {
        var other = JsonNode.Parse(Dump.Replace("PRMR-", "PRMR-other-", StringComparison.Ordinal))!;
        var arango = other["agency"]!["arango"]!;
        arango["Cluster"] = "second";
        arango["Plan"]!["Version"] = 2;
        arango["Plan"]!["Collections"]!["shop"] = JsonNode.Parse("""
            {
              "400": { "name": "orders", "waitForSync": true, "shards": { "s401": ["PRMR-other-b"] } },
              "500": { "name": "items", "waitForSync": true, "shards": { "s501": ["PRMR-other-a"] } },
              "600": { "name": "prices", "waitForSync": true, "shards": { "s601": ["PRMR-other-a"] } }
            }
            """);

        var difference = AgencyDump.Parse(Dump).CompareWith(AgencyDump.Parse(other.ToJsonString()));

        Assert.Equal(
            """
            arango
              ~ Cluster: "first" -> "second"
            arango/Plan/Collections/shop/* (3 times)
              + waitForSync: true
            arango/Plan/Collections/shop/orders/shards
              ~ shard 1: - "left", + "right"
            counters and times: Version
            """,
            difference.ToString(),
            ignoreLineEndingDifferences: true);
    }

    [Fact]
    public void A_dump_does_not_differ_from_itself() =>
        Assert.Equal("no difference", AgencyDump.Parse(Dump).CompareWith(AgencyDump.Parse(Dump)).ToString());

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"agency":5}""")]
    public void Text_that_is_not_a_dump_is_rejected(string text) => Assert.Throws<FormatException>(() => AgencyDump.Parse(text));
}
