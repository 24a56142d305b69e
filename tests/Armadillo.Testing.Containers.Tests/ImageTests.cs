namespace Armadillo.Testing.Containers.Tests;

/// <summary>Where images come from.</summary>
public sealed class ImageTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task An_image_is_built_from_a_Dockerfile()
    {
        var context = Directory.CreateDirectory(Path.Combine(Root, "context")).FullName;
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"FROM {RedisImage}\nARG WORD\nENV WORD=$WORD\nCOPY . /context\n");
        await File.WriteAllTextAsync(Path.Combine(context, ".dockerignore"), "*.log\n!kept.log\n");
        foreach (var name in new[] { "some.txt", "dropped.log", "kept.log" })
        {
            await File.WriteAllTextAsync(Path.Combine(context, name), name);
        }

        var container = new ContainerSpec("armadillo-tests/built:1") { Build = new(context) { Arguments = new Dictionary<string, string> { ["WORD"] = "scales" } } };
        await using var topology = await Starter.StartAsync(new TopologySpec
        {
            Name = "built",
            Instances = [(Shell("echo $WORD; ls /context") with { Container = container }).ToInstanceSpec() with { RunsToCompletion = true }],
        });

        Assert.Equal(["scales", "Dockerfile", "kept.log", "some.txt"], topology.Instances[0].Log.Tail(10).Select(line => line.Text));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_failed_build_is_reported_with_its_last_lines()
    {
        var context = Directory.CreateDirectory(Path.Combine(Root, "broken")).FullName;
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"FROM {RedisImage}\nRUN echo about to fail; exit 5\n");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(Shell("true") with { Container = new("armadillo-tests/broken:1") { Build = new(context) } }));

        Assert.Contains($"cannot be built from '{context}/Dockerfile'", failure.Message, StringComparison.Ordinal);
        Assert.Contains("returned a non-zero code: 5", failure.Message, StringComparison.Ordinal);
        Assert.Contains("about to fail", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task An_image_is_loaded_from_a_file()
    {
        const string Name = "armadillo-tests/loaded:1";
        var file = Path.Combine(Root, "image.tar");
        using (var client = Engine.Connect())
        {
            await client.Images.TagImageAsync(RedisImage, new() { RepositoryName = "armadillo-tests/loaded", Tag = "1" });
            await using (var archive = File.Create(file))
            {
                await using var content = await client.Images.SaveImageAsync(Name);
                await content.CopyToAsync(archive);
            }

            await client.Images.DeleteImageAsync(Name, new());
        }

        await using (var redis = await Starter.StartAsync(new ServerSpec { Container = new(Name, port: 6379) { ImageFile = file } }))
        {
            Assert.Equal("+PONG", await AskRedisAsync(redis.Instances[0].Address, "PING"));
        }

        var missing = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(Shell("true") with { Container = new("armadillo-tests/else:1") { ImageFile = file } }));
        Assert.Contains("has no image named 'armadillo-tests/else:1'", missing.Message, StringComparison.Ordinal);
    }
}
