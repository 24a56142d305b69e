using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>ArangoDB from an image that has the emulator in place of arangod, with the entry point and directories of the official one.</summary>
public sealed class ArangoDbTests : ContainerTest
{
    [Fact]
    [Needs("container-engine", "native-emulator")]
    public async Task A_single_server_and_a_cluster_run_from_an_image_with_the_same_specs()
    {
        await ArangodImage.BuildAsync(Starter);
        await using var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).AddArangoDb().BuildServiceProvider();
        var starter = services.GetRequiredService<IArangoStarter>();

        // Other test projects run single servers in the same engine.
        var spec = new SingleServerSpec
        {
            Arangod = Arangod.FromImage(ArangodImage.Name),
            Adjust = topology => topology with { Name = "counted-single" },
        };
        await using (var single = await starter.StartAsync(spec))
        {
            Assert.Equal("SINGLE", (await single.Server.GetAsync("/_admin/server/role"))["role"]!.ToString());
            Assert.Equal($"arangod in {ArangodImage.Name}", single.Topology.ServerDescription);
            Assert.Single(await Engine.GetContainerIdsAsync(single.Topology.Name));
            await single.Server.SendAsync(HttpMethod.Post, "/_api/collection", new JsonObject { ["name"] = "kept" });
            await single.Server.RestartAsync(StartupOptions.None.With("log.level", "debug"));
            Assert.Contains("--log.level=debug", await Engine.GetCommandAsync(Assert.Single(await Engine.GetContainerIdsAsync(single.Topology.Name))));
            Assert.Equal("kept", (await single.Server.GetAsync("/_api/collection/kept"))["name"]!.ToString());
        }

        await using var cluster = await starter.StartAsync(new ClusterSpec { Arangod = Arangod.FromImage(ArangodImage.Name), Agents = 1, DbServers = 2, Coordinators = 1, FastFailover = true });
        var victim = cluster.DbServers[0];
        await victim.KillAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed);
        await victim.RestartAsync();
        await cluster.WaitForHealthAsync(victim, ServerHealth.Good);
        var stop = await cluster.StopAsync();
        Assert.True(stop.IsClean, string.Join("; ", stop.Instances));
    }

    [Fact]
    [Needs("container-engine", "native-emulator")]
    public async Task The_password_variable_of_the_image_works_and_its_init_scripts_fail_the_start()
    {
        var seeded = await ArangodImage.BuildWithInitScriptAsync(Starter, Path.Combine(Root, "seeded"));
        await using var services =
            new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).AddArangoDb().BuildServiceProvider();
        var spec = new SingleServerSpec
        {
            Arangod = Arangod.FromImage(ArangodImage.Name),
            Environment = new Dictionary<string, string> { ["ARANGO_ROOT_PASSWORD"] = "secret" },
        };
        var starter = services.GetRequiredService<IArangoStarter>();

        await using var single = await starter.StartAsync(spec);
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => starter.StartAsync(spec with { Arangod = Arangod.FromImage(seeded) }));

        Assert.NotEmpty(await single.Server.LogInAsync("root", "secret"));
        Assert.Matches("/docker-entrypoint-initdb.d would not run.*: seed.js", failure.Message);
    }

    [Fact]
    [Needs("container-engine", "native-emulator")]
    public async Task ARMADILLO_ARANGOD_can_name_an_image()
    {
        Environment.SetEnvironmentVariable("ARMADILLO_ARANGOD", $"docker:{ArangodImage.Name}");
        try
        {
            await ArangodImage.BuildAsync(Starter);
            await using var fixture = new SingleServerFixture();
            await fixture.StartAsync();

            Assert.Equal($"arangod in {ArangodImage.Name}", fixture.Topology.ServerDescription);
        }
        finally
        {
            Environment.SetEnvironmentVariable("ARMADILLO_ARANGOD", null);
        }
    }
}
