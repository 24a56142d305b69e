using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Kits;

/// <summary>A kit whose servers have files.</summary>
public sealed class LeftoverCheckTests() : TestsInDirectory("leftovers-")
{
    [Fact]
    public async Task A_leftover_is_removed_from_the_server_that_has_it()
    {
        var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root);
        services.AddKit<ServerSpec, Shelf>((topology, spec) => new Shelf(topology[spec.Name].Directories.Data))
            .WithLeftoverCheck("book", (shelf, _) => Task.FromResult(shelf.List()), (shelf, book, _) => shelf.RemoveAsync(book));
        await using var provider = services.BuildServiceProvider();
        var server = new ServerSpec("sleep", "infinity");
        var system = new SystemSpec(server with { Name = "left" }, server with { Name = "right" });
        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(system);
        provider.GetRequiredService<TopologyAccessor>().Set(topology);
        var check = provider.GetServices<ILeftoverCheck>().Single(check => check.Kind == "book");
        foreach (var name in new[] { "left", "right" })
        {
            await File.WriteAllTextAsync(Path.Combine(topology[name].Directories.Data, "atlas"), "");
        }

        Assert.Equal(["left: atlas", "right: atlas"], await check.ListAsync(CancellationToken.None));
        await check.RemoveAsync("right: atlas", CancellationToken.None);

        Assert.Equal(["left: atlas"], await check.ListAsync(CancellationToken.None));
    }

    private sealed record Shelf(string Directory)
    {
        public IReadOnlyCollection<string> List() => [.. System.IO.Directory.GetFiles(Directory).Select(path => Path.GetFileName(path))];

        public Task RemoveAsync(string book)
        {
            File.Delete(Path.Combine(Directory, book));
            return Task.CompletedTask;
        }
    }
}
