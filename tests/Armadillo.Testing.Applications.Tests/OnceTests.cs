using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Uses <c>OnceAsync</c> on a real server. The core's tests have its rules.</summary>
public sealed class OnceTests
{
    [Fact]
    public async Task Classes_and_tests_get_the_schema_and_the_rows_of_the_work_that_they_call()
    {
        var spec = new PostgresSpec { Migrations = [SqlMigration.FromSql(ShopDatabase.Seed("tea"))] };
        await using var tests = await Series.StartAsync(() => new ShopDatabase(spec) { VerifyReset = Matrix.IsRequested });
        var shop = tests.Fixture;
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var second = new ClassSeries<ShopDatabase>(tests, "Second");
        var runCount = 0;

        await first.SetUpAsync(async () =>
        {
            await SeedAsync();
            await shop.RunAsync("INSERT INTO orders VALUES ('rice')");
        });
        await first.RunAsync(() => ExpectAsync(orders: 3, countryTables: 1));
        await first.EndAsync();
        await second.SetUpAsync(async () =>
        {
            await shop.RunAsync("SELECT count(*) FROM orders");
            await SeedAsync();
        });
        await second.RunAsync(() => ExpectAsync(orders: 2, countryTables: 1));
        await second.RunAsync(() => ExpectAsync(orders: 2, countryTables: 1));
        await tests.RunAsync(async () =>
        {
            await SeedAsync();
            await ExpectAsync(orders: 2, countryTables: 1);
        });
        await tests.RunAsync(async () =>
        {
            await ExpectAsync(orders: 1, countryTables: 0);
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(SeedAsync);
            Assert.Contains("before the call", refusal.Message, StringComparison.Ordinal);
        });

        Assert.Equal(1, runCount);

        Task SeedAsync() => shop.OnceAsync("countries", _ =>
        {
            runCount++;
            return shop.RunAsync("CREATE TABLE countries (code text); INSERT INTO orders VALUES ('milk')");
        });

        async Task ExpectAsync(int orders, int countryTables)
        {
            Assert.Equal($"{orders}", await shop.RunAsync("SELECT count(*) FROM orders"));
            Assert.Equal(
                $"{countryTables}", await shop.RunAsync("SELECT count(*) FROM information_schema.tables WHERE table_name = 'countries'"));
            await shop.RunAsync("DELETE FROM orders");
        }
    }
}
