using Armadillo.Testing.Adapters;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests;

public sealed class RepeatedSeedTests
{
    [Fact]
    public async Task A_seed_with_a_traced_driver_runs_again_on_a_fresh_topology_and_is_not_taken_for_a_skipped_one()
    {
        await using var tests = new TestSeries<Shop>(() => new());
        var shop = tests.Fixture;
        Topology? first = null;

        await tests.RunAsync(() =>
        {
            first = shop.Topology;
            ((ITopologyFixture)shop).TestBed!.RequestReplacement("a test needs that");
        });

        await tests.RunAsync(async () =>
        {
            Assert.NotSame(first, shop.Topology);
            Assert.Equal("tea", await ShopDatabase.RunAsync(shop.ConnectionString, ShopDatabase.Products));
        });
    }

    private sealed class Shop : PostgresFixture
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            ShopDatabase.RunAsync(ConnectionString, ShopDatabase.Seed("tea"));
    }
}
