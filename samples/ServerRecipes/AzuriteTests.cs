using Azure.Storage.Blobs;

namespace ServerRecipes;

public sealed class Azurite() : SystemFixture(
    new ServerSpec("azurite-blob", "--blobPort", "{port}", "--inMemoryPersistence", "--skipApiVersionCheck", "--disableTelemetry")
    {
        Name = "blobs",
        Environment = new Dictionary<string, string> { ["AZURITE_ACCOUNTS"] = "test:dGVzdA==" },
        RestartAfterEachTest = true,
    })
{
    public string ConnectionString => $"AccountName=test;AccountKey=dGVzdA==;BlobEndpoint={this["blobs"].Access["url"]}/test";
}

public sealed class AzuriteTests(Azurite azurite) : IClassFixture<Azurite>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task Each_test_finds_only_its_own_blob(string name)
    {
        var orders = new BlobContainerClient(azurite.ConnectionString, "orders");
        await orders.CreateAsync();

        await orders.UploadBlobAsync(name, BinaryData.FromString("3"));

        Assert.Equal(name, Assert.Single(await orders.GetBlobsAsync().ToListAsync()).Name);
    }
}
