using Docker.DotNet.Models;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>What a service has to do with the engine beyond its own topology.</summary>
public sealed class ComposeEngineTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task A_service_reaches_containers_that_do_not_belong_to_it()
    {
        await using var other = await StartAsync("other", "services: { store: { image: armadillo-tests/redis:7 } }");
        var container = await GetContainerNameAsync(other);

        await using var topology = await StartAsync("shop", $$"""
            services:
              linked:
                image: armadillo-tests/redis:7
                external_links: ["{{container}}:cache"]
                entrypoint: [sh, -c, 'until redis-cli -h cache ping; do sleep 0.1; done; exec sleep 1000']
              beside:
                image: armadillo-tests/redis:7
                network_mode: "container:{{container}}"
                entrypoint: [sh, -c, 'until redis-cli -h 127.0.0.1 ping; do sleep 0.1; done; exec sleep 1000']
            """);

        await topology.WaitAsync(Condition.LogLine("PONG"), topology["linked"], TimeSpan.FromSeconds(20));
        await topology.WaitAsync(Condition.LogLine("PONG"), topology["beside"], TimeSpan.FromSeconds(20));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_that_is_linked_must_exist()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => StartAsync("shop", "services: { web: { image: armadillo-tests/redis:7, external_links: [nobody] } }"));

        Assert.Contains("No such container: nobody", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_volume_is_created_by_its_driver()
    {
        await using var topology = await StartAsync("shop", """
            services:
              web: { image: armadillo-tests/redis:7, volumes: ["fast:/fast"], entrypoint: [sh, -c, 'cat /proc/mounts; exec sleep 1000'] }
            volumes: { fast: { driver: local, driver_opts: { type: ramfs, device: ramfs } } }
            """);

        await topology.WaitAsync(Condition.LogLine("^ramfs /fast ramfs"), topology["web"], TimeSpan.FromSeconds(20));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_pull_policy_of_a_service_counts()
    {
        // Nothing listens there, so only what the engine has can run.
        const string Repository = "127.0.0.1:9/armadillo-tests/redis";
        await using var provider = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).BuildServiceProvider();
        var starter = provider.GetRequiredService<ITopologyStarter>();
        using var client = Engine.Connect();
        await client.Images.TagImageAsync(RedisImage, new ImageTagParameters { RepositoryName = Repository, Tag = "7" });
        try
        {
            await using (await StartAsync("shop", $"services: {{ web: {{ image: '{Repository}:7', pull_policy: missing }} }}", starter))
            {
            }

            var pullFailure = await Assert.ThrowsAnyAsync<Exception>(
                () => StartAsync("shop", $"services: {{ web: {{ image: '{Repository}:7', pull_policy: always }} }}", starter));
            var missingFailure = await Assert.ThrowsAnyAsync<Exception>(
                () => StartAsync("shop", $"services: {{ web: {{ image: '{Repository}:8', pull_policy: never }} }}", starter));

            Assert.Contains("127.0.0.1:9", pullFailure.Message, StringComparison.Ordinal);
            Assert.Contains("its pull_policy is never", missingFailure.Message, StringComparison.Ordinal);
        }
        finally
        {
            await client.Images.DeleteImageAsync($"{Repository}:7", new ImageDeleteParameters());
        }
    }

    private static async Task<string> GetContainerNameAsync(Topology topology)
    {
        using var client = Engine.Connect();
        var id = Assert.Single(await Engine.GetContainerIdsAsync($"{topology.Name}-store"));
        return (await client.Containers.InspectContainerAsync(id)).Name!.TrimStart('/');
    }

    private async Task<Topology> StartAsync(string directory, string text, ITopologyStarter? starter = null)
    {
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(Root, directory)).FullName, "compose.yaml");
        await File.WriteAllTextAsync(file, text);
        return await (starter ?? Starter).StartAsync(new ComposeSpec(file));
    }
}
