using Armadillo.Testing.Containers;
using Armadillo.Testing.Redis;
using DotNet.Testcontainers.Builders;
using Xunit;
using YamlDotNet.Serialization;

// The project has its own versions of the libraries that the package for containers uses.
public sealed class YamlTests
{
    [Fact]
    public void The_project_writes_a_compose_file_and_the_library_reads_it()
    {
        var cache = new { image = "redis:7" };
        File.WriteAllText("compose.yaml", new Serializer().Serialize(new { services = new { first = cache, second = cache } }));

        Assert.Equal(["first", "second"], new ComposeSpec("compose.yaml").ToTopologySpec().Instances.Select(spec => spec.Name).Order());
    }
}

public sealed class ImageCache : RedisFixture
{
    protected override RedisSpec Configure(RedisSpec spec) => spec with { Image = "redis:7" };
}

public sealed class EngineClientTests(RedisServer server) : IClassFixture<ImageCache>
{
    [Fact]
    public async Task A_kit_and_Testcontainers_both_run_a_container()
    {
#pragma warning disable CS0618 // The oldest version has no other constructor.
        await using var container = new ContainerBuilder().WithImage("redis:7").Build();
        await container.StartAsync();

        Assert.Equal("PONG", await server.ExecuteAsync("PING"));
        Assert.Equal("tea\n", (await container.ExecAsync(["sh", "-c", "echo tea"])).Stdout);
        Assert.Equal("Docker.DotNet", typeof(Docker.DotNet.DockerClient).Assembly.GetName().Name);
    }
}
