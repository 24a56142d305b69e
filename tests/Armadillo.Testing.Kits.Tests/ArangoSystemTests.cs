using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Redis;
using Armadillo.Testing.WebProgram;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>A cluster of ArangoDB beside other servers, one of which has the name of a role in a cluster.</summary>
public sealed class Library() : SystemFixture(
    new ClusterSpec { Name = "db", Arangod = Arangod.Emulator(), FastFailover = true },
    new RedisSpec { Name = "cache" },
    new ServerSpec("sleep", "infinity") { Name = "agent" },
    new ApplicationSpec<Settings>("web")
    {
        Environment = { ["Db__Url"] = "{db:url}", ["Db__Address"] = "{db:address}", ["Db__User"] = "{db:user}", ["Db__Password"] = "{db:password}", ["Cache"] = "{cache:address}" },
    });

/// <summary>Tests that ask for the cluster run one after another.</summary>
[Needs("redis-server")]
public sealed class ArangoSystemTests(Library library, ArangoCluster cluster, IFailurePoints failurePoints, IAgency agency, TestDatabase database) : IClassFixture<Library>
{
    [Fact]
    public async Task An_application_finds_each_server_by_its_name()
    {
        foreach (var value in new[] { "url", "address", "user", "password" })
        {
            Assert.Equal(library["db"].Access[value], await library["web"].HttpClient.GetStringAsync($"/setting/Db.{value}"));
        }

        Assert.Equal(library["cache"].Access["address"], await library["web"].HttpClient.GetStringAsync("/setting/Cache"));
    }

    [Fact]
    public void The_cluster_is_available_as_the_types_of_its_kit()
    {
        Assert.Same(cluster, library.GetServer<ArangoCluster>());
        Assert.Same(cluster, library.GetServer<ArangoTopology>("db"));
        Assert.Same(cluster.FailurePoints, failurePoints);
        Assert.Same(cluster.Agency, agency);
        Assert.Equal(library["db"], cluster.Coordinators[0]);
        Assert.Equal(["db-agent-1", "db-agent-2", "db-agent-3", "db-dbserver-1", "db-dbserver-2", "db"], cluster.Servers.Select(server => server.Name));
        Assert.Contains("'system' has no ArangoSingleServer", Assert.Throws<InvalidOperationException>(() => library.GetServer<ArangoSingleServer>()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_has_a_database_while_it_disturbs_the_cluster()
    {
        var victim = cluster.DbServers[0];
        await victim.KillAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);

        using var response = await database.HttpClient.GetAsync("_api/collection");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task A_server_can_be_added_to_the_cluster()
    {
        var server = await cluster.AddCoordinatorAsync();

        Assert.Equal(("db-coordinator-2", 2), (server.Name, cluster.Coordinators.Count));
    }
}

/// <summary>Tests that ask only for a database run in parallel.</summary>
[Needs("redis-server")]
public sealed class ArangoSystemDatabaseTests(TestDatabase database) : IClassFixture<Library>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Each_test_has_an_empty_database(string name)
    {
        using var created = await database.HttpClient.PostAsJsonAsync("_api/collection", new { name });
        var collections = await database.HttpClient.GetStringAsync("_api/collection?excludeSystem=true");

        Assert.Equal(HttpStatusCode.OK, created.StatusCode);
        Assert.Single(System.Text.Json.Nodes.JsonNode.Parse(collections)!["result"]!.AsArray());
    }
}
