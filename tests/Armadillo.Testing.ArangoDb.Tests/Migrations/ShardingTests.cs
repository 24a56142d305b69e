using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

public sealed class ShardingTests
{
    [Fact]
    [Slow]
    public async Task A_cluster_gets_the_sharding_of_the_files_and_every_coordinator_knows_the_data()
    {
        using var own = new DataFolder
        {
            ["books.structure.json"] = """{"numberOfShards":3,"replicationFactor":2}""",
            ["authors.structure.json"] = """{"distributeShardsLike":"books"}""",
            ["books.jsonl"] = string.Join('\n', Enumerable.Range(1, 20).Select(number => $$"""{"_key":"{{number}}"}""")),
        };
        using var dump = new DataFolder
        {
            ["dump.json"] = DumpTests.Description,
            [$"sales_{DumpTests.Hash}.structure.json"] = """
                {"parameters":{"name":"sales","numberOfShards":2,"shardKeys":["shop"],"replicationFactor":5,"shards":{"s1":["PRMR-1"]}}}
                """,
            [$"sales_{DumpTests.Hash}.data.json"] = """{"_key":"4711","shop":"north"}""",
        };
        await using var lab = new Lab(timeoutMultiplier: 3);
        await using var cluster = await lab.Starter.StartAsync(
            Lab.Cluster with { Agents = 1, Coordinators = 2, FastFailover = false, Migrations = [own.Migration, dump.Migration] });

        var fresh = await TestDatabaseFactory.CreateAsync(cluster, CancellationToken.None);

        foreach (var database in (string[])["_system", fresh.Name])
        {
            var second = cluster.Coordinators[1];
            Assert.Equal(20, (await second.QueryAsync("FOR b IN books RETURN b", database: database)).Count);
            Assert.Equal("""["4711"]""", (await second.QueryAsync("FOR s IN sales RETURN s._key", database: database)).ToJsonString());
            Assert.Equal([1, 1, 1], (await cluster.GetShardsAsync("books", database)).Select(shard => shard.Followers.Count));
            Assert.Equal(3, (await cluster.GetShardsAsync("authors", database)).Count);
            Assert.Equal([1, 1], (await cluster.GetShardsAsync("sales", database)).Select(shard => shard.Followers.Count));
        }

        var warning = Assert.Single(cluster.Topology.Events.Events.OfType<Note>(), note => note.IsWarning);
        Assert.Contains("replicationFactor is 2 instead of 5", warning.Text, StringComparison.Ordinal);
    }
}
