using System.Net.Sockets;
using Armadillo.Testing.Containers.Engines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests.Engines;

/// <summary>On Linux, a named pipe of .NET is a socket in the temporary directory.</summary>
public sealed class PipeTests : ContainerTest
{
    [Theory]
    [InlineData("npipe:////./pipe/dockerDesktopLinuxEngine")]
    [InlineData("npipe://./pipe/dockerDesktopLinuxEngine")]
    [InlineData("npipe://localhost/pipe/dockerDesktopLinuxEngine")]
    [InlineData(@"npipe://\\.\pipe\dockerDesktopLinuxEngine")]
    public void The_docker_command_gets_the_address_with_four_slashes(string address)
    {
        var variables = new Dictionary<string, string?>();

        EngineLocator.Find(address).AddTo(variables);

        Assert.Equal("npipe:////./pipe/dockerDesktopLinuxEngine", variables["DOCKER_HOST"]);
    }

    [Fact]
    public void An_address_without_the_name_of_a_pipe_is_refused() => Assert.Contains(
        "npipe:////./pipe/name",
        Assert.Throws<ProcessLaunchException>(() => EngineLocator.Find("npipe://engine")).Message,
        StringComparison.Ordinal);

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_starts_and_restarts_through_a_pipe()
    {
        var name = $"engine-{Guid.NewGuid():N}";
        var socket = new Uri(Environment.GetEnvironmentVariable("DOCKER_HOST")!).LocalPath;
        var pipe = File.CreateSymbolicLink(Path.Combine(Path.GetTempPath(), $"CoreFxPipe_{name}"), socket);
        try
        {
            await using var services = new ServiceCollection()
                .AddArmadillo(options => (options.RootDirectory, options.Containers.Engine) = (Root, $"npipe:////./pipe/{name}"))
                .BuildServiceProvider();
            await using var topology = await services.GetRequiredService<ITopologyStarter>()
                .StartAsync(new ServerSpec { Container = new(RedisImage, port: 6379), Readiness = Condition.LogLine("Ready to accept") });
            var server = topology.Instances[0];

            await server.KillAsync();
            Assert.Equal(ProcessSignal.Kill, server.LastExit!.Signal);
            await Assert.ThrowsAsync<SocketException>(() => AskRedisAsync(server.Address, "PING"));
            await server.RestartAsync();

            Assert.Equal("+PONG", await AskRedisAsync(server.Address, "PING"));
        }
        finally
        {
            pipe.Delete();
        }
    }
}
