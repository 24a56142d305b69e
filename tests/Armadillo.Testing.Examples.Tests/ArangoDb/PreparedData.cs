using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;

namespace Examples.ArangoDb.PreparedData;

public sealed class PreparedCluster : ClusterFixture
{
    protected override ClusterSpec Configure(ClusterSpec spec) => spec with { Template = "shop-data" };
}

public sealed class TemplateTests : IDisposable
{
    /// <summary>A run that was killed may have left its template.</summary>
    public TemplateTests() => DeleteTemplate();

    public void Dispose() => DeleteTemplate();

    [Fact]
    public async Task A_cluster_starts_with_the_saved_data()
    {
        await using (var original = new ClusterFixture())
        {
            await original.StartAsync();
            var cluster = original.Cluster;
            await cluster.Coordinators[0].CreateCollectionAsync("orders");
            await cluster.Coordinators[0].InsertAsync("orders", new JsonObject { ["_key"] = "tea" });

            await cluster.SaveAsTemplateAsync("shop-data");                         // stops the servers and copies their data
        }

        await using var copy = new PreparedCluster();
        await copy.StartAsync();
        await copy.Cluster.WaitUntilInSyncAsync("orders");

        Assert.Equal("tea", (string?)Assert.Single(await copy.Coordinators[0].QueryAsync("FOR o IN orders RETURN o._key")));
    }

    private static void DeleteTemplate()
    {
        if (Directory.Exists("shop-data"))
        {
            Directory.Delete("shop-data", recursive: true);
        }
    }
}
