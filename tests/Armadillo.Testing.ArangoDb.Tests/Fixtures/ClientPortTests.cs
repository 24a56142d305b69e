using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Fixtures;

public sealed class ClientPortTests
{
    [Fact]
    public async Task A_class_that_asks_for_faults_gives_peer_links_to_equal_fixtures_only()
    {
        await using var tests = new TestSeries<SingleServerFixture>(() => new EqualShop());
        await using var asked = tests.Create(() => new AskedShop());
        await using var other = tests.Create(() => new OtherShop());

        var (_, problems) = await tests.TryRunAsync(() => Task.Run(CheckPorts), [tests.Fixture, asked, other]);

        Assert.Empty(problems);

        void CheckPorts()
        {
            Assert.NotEqual(asked.Server.Endpoint, asked.Server.Instance.PeerEndpoint);
            Assert.Same(asked.Topology, tests.Fixture.Topology);
            Assert.Equal(other.Server.Endpoint, other.Server.Instance.PeerEndpoint);
            Assert.NotEqual(other.Server.Endpoint, other.Server.ClientEndpoint);
        }
    }

    internal sealed record AskingClass(AskedShop Shop, IFaults Faults);

    internal abstract class MigratedShop(string query) : SingleServerFixture(ArangoMigration.FromAql(query))
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };
    }

    internal sealed class AskedShop() : MigratedShop("RETURN 'asked'");

    private sealed class EqualShop() : MigratedShop("RETURN 'asked'");

    private sealed class OtherShop() : SingleServerFixture(ArangoMigration.FromAql("RETURN 'other'"))
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Lab.TestedArangod };
    }
}
