namespace Armadillo.Testing.Containers.Tests.Compose;

public sealed class Shop() : ComposeFixture("compose.yaml");

public sealed class ComposeFixtureTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task A_compose_file_can_be_used_as_a_fixture()
    {
        await using var shop = new Shop();
        await shop.StartAsync();

        Assert.Equal("+PONG", await AskRedisAsync(shop["store"].Address, "PING"));
        Assert.Equal("$9", await AskRedisAsync(shop["store"].Address, "GET animal"));
        await shop.Topology.WaitAsync(Condition.LogLine("^armadillo$"), shop["client"], TimeSpan.FromMinutes(1));
    }
}
