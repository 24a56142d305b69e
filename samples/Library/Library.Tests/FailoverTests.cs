using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing.ArangoDb;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Library.Tests;

#region docs/servers/arangodb.md
public sealed class LibraryCluster() : ClusterFixture(ArangoMigration.FromDirectory("data"))
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { DbServers = 3, FastFailover = true };
}

public sealed class FailoverTests(LibraryCluster arango) : IClassFixture<LibraryCluster>
{
    [Fact]
    public async Task Loans_survive_the_loss_of_their_leader()
    {
        await using var library = new WebApplicationFactory<Program>()
            .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Library", arango.ConnectionString));
        var client = library.CreateClient();
        await client.PostAsync("/members/ann/loans/emma", null);
        await arango.Cluster.WaitUntilInSyncAsync("loans");
        var leader = (await arango.Cluster.GetShardsAsync("loans"))[0].Leader!;

        await leader.KillAsync();
        await arango.WaitForHealthAsync(leader, ServerHealth.Failed);

        Assert.Equal(HttpStatusCode.Created, (await client.PostAsync("/members/ann/loans/middlemarch", null)).StatusCode);
        Assert.Equal(["Emma", "Middlemarch"], await client.GetFromJsonAsync<List<string>>("/members/ann/loans"));
    }
}
#endregion
