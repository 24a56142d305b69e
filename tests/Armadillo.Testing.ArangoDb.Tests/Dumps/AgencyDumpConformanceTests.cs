using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb.Tests.Dumps;

/// <summary>Dumps of real agencies.</summary>
public sealed class AgencyDumpConformanceTests
{
    [ConformanceTheory]
    [InlineData("3.6", 187, 6)]
    [InlineData("3.8", 121, 6)]
    [InlineData("3.9.jobs", 132, 6)]
    [InlineData("3.10", 0, 6)]
    public void A_recorded_dump_is_parsed_and_survives_a_round_trip(string version, long index, int servers)
    {
        var text = Read(version);

        var dump = AgencyDump.Parse(text);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(text), JsonNode.Parse(dump.ToString())));
        Assert.Equal(index, dump.Index);
        Assert.Equal(servers, dump.Servers.Count);
        Assert.All(
            dump.Servers,
            server => Assert.True(server is { IsPlanned: true, Health: ServerHealth.Good, ShortName: not null }, server.ToString()));
        Assert.Equal(index == 0 ? 0 : index + 1, dump.Log.Count);
        Assert.All(dump.Log, entry => Assert.True(entry.Time?.Year == 2022 && entry.Term <= 1, entry.ToString()));
    }

    [ConformanceFact]
    public void Jobs_have_their_state() => Assert.Equal(
        [2, 1, 4, 3],
        AgencyDump.Parse(Read("3.9.jobs")).Jobs.GroupBy(job => job.State).OrderBy(group => group.Key).Select(group => group.Count()));

    [ConformanceFact]
    public void Comparing_two_clusters_shows_differing_servers_and_collections()
    {
        var text = AgencyDump.Parse(Read("3.8")).CompareWith(AgencyDump.Parse(Read("3.10"))).ToString().ReplaceLineEndings("\n");

        Assert.Contains("""
            arango/Plan/Collections/_system/* (12 times)
              + internalValidatorType: 0
            arango/Plan/Collections/_system/*/shards (12 times)
              ~ shard 1: - "DBServer0002", + "DBServer0003"
            """, text, StringComparison.Ordinal);
        Assert.Contains("""
            arango/Current/ServersRegistered/* (6 times)
              + extendedNamesDatabases: false
              + numberOfCores: 2
            """, text, StringComparison.Ordinal);
        Assert.InRange(text.Split('\n').Length, 50, 110);
        Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 1, 800));
    }

    [ConformanceFact]
    public void A_dump_does_not_differ_from_itself() =>
        Assert.Equal("no difference", AgencyDump.Parse(Read("3.6")).CompareWith(AgencyDump.Parse(Read("3.6"))).ToString());

    private static string Read(string version) => ConformanceData.ReadText($"agency-dumps/agency_dump.{version}.json");
}
