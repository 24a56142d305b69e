using System.Net;
using System.Net.Http.Json;

namespace Library.Tests;

#region docs/servers/arangodb.md
public sealed class LibraryHost() : WebFixture<Program>(
    new ClusterSpec { Name = "Library", Migrations = [ArangoMigration.FromDirectory("data")], DbServers = 3, FastFailover = true });

public sealed class FailoverTests(LibraryHost library, ArangoCluster cluster)
{
    [Fact]
    public async Task Loans_survive_the_loss_of_their_leader()
    {
        var client = library.CreateClient();
        await client.PostAsync("/members/ann/loans/emma", null);

        await cluster.FailOverAsync("loans");

        Assert.Equal(HttpStatusCode.Created, (await client.PostAsync("/members/ann/loans/middlemarch", null)).StatusCode);
        Assert.Equal(["Emma", "Middlemarch"], await client.GetFromJsonAsync<List<string>>("/members/ann/loans"));
    }
}
#endregion
