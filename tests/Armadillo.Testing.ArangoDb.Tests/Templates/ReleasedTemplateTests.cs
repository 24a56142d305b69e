using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Templates;

/// <summary>Templates that the first release has written. They open in every later version.</summary>
[Trait(Needs.Trait, Needs.Emulator)]
[Slow]
public sealed class ReleasedTemplateTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task A_single_server_opens_its_documents()
    {
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with { Template = GetPath("single-template") });

        var document = await single.Server.GetAsync("/_api/document/orders/tea");

        Assert.Equal((2, "größe ✓"), (document["amount"]!.GetValue<int>(), document["note"]!.ToString()));
    }

    [Fact]
    public async Task A_cluster_opens_its_agency_and_its_documents()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, DbServers = 1, Template = GetPath("cluster-template") });

        Assert.Equal(2, (await cluster.Coordinators[0].GetAsync("/_api/document/orders/tea"))["amount"]!.GetValue<int>());
        await cluster.Coordinators[0].CreateCollectionAsync("later");
    }

    private static string GetPath(string name) => Path.Combine(AppContext.BaseDirectory, "data", "released-0.1", name);
}
