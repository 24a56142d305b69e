using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Containers.Launch;

namespace Armadillo.Testing.Containers.Tests.Engines;

/// <summary>What is asked of an engine, such as where it publishes ports. These connections have no client, and send nothing.</summary>
public sealed class PublishingTests : ContainerTest
{
    [Theory]
    [InlineData("tcp://192.0.2.1:2375", "127.0.0.1", "secret", "192.0.2.1")]
    [InlineData("ssh://ci@192.0.2.1", "0.0.0.0", "", "")]
    [InlineData("tcp://localhost:2375", "127.0.0.1", "", "127.0.0.1")]
    [InlineData("tcp://127.0.0.1:2375", "0.0.0.0", "", "127.0.0.1")]
    public async Task Ports_are_published_on_as_few_addresses_as_possible(string engine, string listen, string password, string expected)
    {
        var (launch, connection) = (await PlanAsync(listen, password), await DescribeAsync(engine));

        LaunchErrors.ThrowIfExposed(launch, connection);

        Assert.Equal(expected, ContainerParameters.CreateDynamicPortBinding(connection, launch.Container!).HostIP);
    }

    [Fact]
    public async Task A_server_without_a_password_is_refused()
    {
        await using var launcher = new ContainerLauncher(await DescribeAsync("tcp://192.0.2.1:2375"), "shop", TimeProvider.System);
        var launch = await PlanAsync("127.0.0.1", password: "");

        var failure = await Assert.ThrowsAsync<ProcessLaunchException>(() => launcher.LaunchAsync(launch, CancellationToken.None));

        Assert.Matches("publish its ports on 192.0.2.1, where other machines .*ListenAddress", failure.Message);
    }

    [Theory]
    [InlineData("name=userns", "host")]
    [InlineData("name=seccomp,profile=builtin", null)]
    public void An_engine_that_remaps_users_gets_containers_in_the_namespace_of_the_host(string option, string? expected)
    {
        var address = new EngineAddress(new Uri("tcp://127.0.0.1:2375"), "test");

        var connection = new EngineConnection(null!, address, new(), new() { SecurityOptions = [option] }, null, HostLabels.Create());

        Assert.Equal(expected, connection.UserNamespace);
    }

    [Theory]
    [InlineData("1.12", "1.41", "1.41")]
    [InlineData("1.44", "1.56", "1.45")]
    [InlineData("1.50", "1.60", "1.50")]
    public void The_API_version_is_the_newest_tested_one_that_the_engine_allows(string oldest, string newest, string expected) =>
        Assert.Equal(expected, $"{EngineClient.ChooseApiVersion(new() { MinAPIVersion = oldest, APIVersion = newest })}");

    private static async Task<EngineConnection> DescribeAsync(string engine)
    {
        var connection = new EngineConnection(
            client: null!, new EngineAddress(new Uri(engine), "test"), new(), new(), hostAccess: null, HostLabels.Create());
        await connection.ResolveHostAsync();
        return connection;
    }

    private async Task<ProcessLaunch> PlanAsync(string listenAddress, string password)
    {
        var server = new ServerSpec { Container = new(RedisImage, port: 6379), ListenAddress = listenAddress };
        var spec = server.ToTopologySpec().ReplaceInstances(instance => instance with { Access = _ => [new("password", password)] });
        using var plan = await Starter.PlanAsync(spec);
        return new ProcessLaunch
        {
            Name = "cache",
            FileName = "",
            WorkingDirectory = "",
            Environment = new Dictionary<string, string>(),
            StandardOutputPath = "",
            StandardErrorPath = "",
            Container = plan.Instances[0].Container,
        };
    }
}
