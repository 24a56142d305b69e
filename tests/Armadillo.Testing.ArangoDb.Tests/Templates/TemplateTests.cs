using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Templates;

[Slow]
public sealed class TemplateTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    private string Template => Path.Combine(_lab.Root, "template");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Several_clusters_can_start_from_one_template()
    {
        await using (var first = await _lab.Starter.StartAsync(Lab.Cluster))
        {
            await FillAsync(first.Coordinators[0]);
            await first.WaitUntilInSyncAsync("orders");
            await first.SaveAsTemplateAsync(Template);
        }

        var copies = await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => _lab.Starter.StartAsync(Lab.Cluster with { Template = Template })));

        foreach (var copy in copies)
        {
            await copy.WaitUntilInSyncAsync();
            Assert.Equal(3, await CountAsync(copy.Coordinators[0]));
            await copy.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/document/orders", new JsonObject());
        }

        var counts = await Task.WhenAll(copies.Select(copy => CountAsync(copy.Coordinators[0])));
        Assert.Equal([4, 4], counts);
        Assert.Equal(copies[0].DbServers.Select(s => s.Id), copies[1].DbServers.Select(s => s.Id));
        Assert.Empty(copies[0].Servers.Select(s => s.Endpoint).Intersect(copies[1].Servers.Select(s => s.Endpoint)));
        foreach (var copy in copies)
        {
            await copy.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_single_server_can_start_from_a_template()
    {
        await using (var first = await _lab.Starter.StartAsync(Lab.SingleServer))
        {
            await FillAsync(first.Server);
            await first.SaveAsTemplateAsync(Template);
            await Assert.ThrowsAsync<IOException>(() => first.SaveAsTemplateAsync(Template));
        }

        await using var copy = await _lab.Starter.StartAsync(Lab.SingleServer with { Template = Template });

        Assert.Equal(3, await CountAsync(copy.Server));
    }

    [Fact]
    public async Task An_unsuitable_template_is_rejected_before_the_start()
    {
        Directory.CreateDirectory(Path.Combine(Template, "agent-1"));
        Directory.CreateDirectory(Path.Combine(Template, "dbserver-1"));

        Assert.Equal(
            [$"The number of agents cannot change: the template '{Template}' has 1, the spec 3.", "A template with agents needs a random secret: set Authentication to true and do not set JwtSecretFile."],
            (await Assert.ThrowsAsync<SpecException>(() => _lab.Starter.StartAsync(Lab.Cluster with { Template = Template, Authentication = false }))).Problems);
        Assert.Contains("which does not exist", (await Assert.ThrowsAsync<SpecException>(() => _lab.Starter.StartAsync(Lab.Cluster with { Template = "/nowhere" }))).Message, StringComparison.Ordinal);
    }

    private static async Task FillAsync(ArangoServer server)
    {
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "orders", ["replicationFactor"] = 2 })).Status);
        for (var n = 0; n < 3; n++)
        {
            Assert.True((await server.SendAsync(HttpMethod.Post, "/_api/document/orders", new JsonObject { ["n"] = n })).IsSuccess);
        }
    }

    private static async Task<int> CountAsync(ArangoServer server) => (await server.GetAsync("/_api/collection/orders/count"))["count"]!.GetValue<int>();
}
