using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>An application that one test or set-up starts, and that later tests use.</summary>
public sealed class LateStartupTests(LateStartupTests.Shop shop) : IClassFixture<LateStartupTests.Shop>
{
    private TestSeries<ShopDatabase> Tests => shop.Tests;

    [Fact]
    public async Task A_test_that_uses_it_without_its_seed_fails_with_the_line()
    {
        await Tests.RunAsync(() => Tests.Fixture.RunApplicationAsync(ShopDatabase.Products), [Tests.Fixture], typeof(Seeding));
        using var host = await StartInTestAsync<Seeding>(ShopDatabase.Seed("tea"));

        await Tests.RunAsync(() => Task.CompletedTask);

        AssertRefused("The test .* has started Shop", (await Tests.TryRunAsync(() => UseAsync(host), [Tests.Fixture])).Problems);
        await host.StopAsync();
    }

    [Fact]
    public async Task What_its_first_test_wrote_before_the_startup_does_not_count()
    {
        using var host = await StartInTestAsync<Reading>(ShopDatabase.Products, before: ShopDatabase.Seed("tea"));

        await Tests.RunAsync(() => UseAsync(host));

        await host.StopAsync();
    }

    [Fact]
    public async Task The_startup_in_a_set_up_serves_only_the_class_of_that_set_up()
    {
        await Tests.SupplyAsync(Tests.Fixture);
        var owner = new ClassSeries<ShopDatabase>(Tests, "Owner");
        await owner.SetUpAsync(async () => Tests.Fixture.Shared = await Tests.Fixture.StartApplicationAsync(ShopDatabase.Seed("tea")));
        using var host = Tests.Fixture.Shared!;

        await owner.RunAsync(() => UseAsync(host));
        await owner.EndAsync();

        AssertRefused("The set-up of Owner has started Shop", (await Tests.TryRunAsync(() => UseAsync(host), [Tests.Fixture])).Problems);
        await host.StopAsync();
    }

    private static Task<IHostEnvironment> UseAsync(IHost host) => Task.FromResult(host.Services.GetRequiredService<IHostEnvironment>());

    private static void AssertRefused(string cause, IReadOnlyList<Exception> problems) =>
        Assert.Matches($"{cause}.*StartServer", Assert.Single(problems).Message);

    private async Task<IHost> StartInTestAsync<TClass>(string script, string before = "SELECT 1")
    {
        await Tests.RunAsync(StartAsync, [Tests.Fixture], typeof(TClass));
        return Tests.Fixture.Shared!;

        async Task StartAsync()
        {
            await Tests.Fixture.RunAsync(before);
            Tests.Fixture.Shared = await Tests.Fixture.StartApplicationAsync(script);
        }
    }

    public sealed class Shop : SharedShop
    {
        private protected override TestSeries<ShopDatabase> Create() =>
            new(() => new ShopDatabase(new PostgresSpec { Migrations = [SqlMigration.FromSql(ShopDatabase.Orders)] }));
    }

    private sealed class Seeding;

    private sealed class Reading;
}
