using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

/// <summary>A static field shares data only if the work behind it has written. Each set-up can run in only one test.</summary>
public sealed class GuardedWriteTests : IAsyncLifetime
{
    private static readonly PostgresSpec _spec = new() { Migrations = [SqlMigration.FromSql(ShopDatabase.Seed("tea"))] };

    private readonly TestSeries<ShopDatabase> _tests = Series.AtLevel1(() => new ShopDatabase(_spec));
    private WebApplication _application = null!;

    public async Task InitializeAsync()
    {
        var address = _tests.Fixture.ConnectionString;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        _application = builder.Build();
        _application.MapPost("/", (string sql) => ShopDatabase.RunAsync(address, sql));
        await _application.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _application.StopAsync();
        await _application.DisposeAsync();
        await _tests.DisposeAsync();
    }

    [Fact]
    public Task A_cache_shares_nothing() => ExpectInTwoClassesAsync(typeof(Caches), "rice,tea and salt,tea");

    [Fact]
    public Task Guarded_work_that_writes_is_shared_however_it_reaches_the_server() =>
        ExpectInTwoClassesAsync(typeof(Seeds), "milk,rice,tea and milk,salt,tea");

    [Fact]
    public async Task A_guarded_write_that_leaves_no_trace_in_the_log_is_shared()
    {
        await _tests.Fixture.RunAsync("ALTER TABLE orders SET UNLOGGED");
        await RunClassAsync(typeof(UnloggedSeed), "rice");

        Assert.Equal("milk,salt,tea", await RunClassAsync(typeof(UnloggedSeed), "salt"));
    }

    private async Task ExpectInTwoClassesAsync(Type setUps, string expected)
    {
        var results = new List<(string SetUp, string Products)>();
        foreach (var setUp in setUps.GetNestedTypes())
        {
            results.Add((setUp.Name, $"{await RunClassAsync(setUp, "rice")} and {await RunClassAsync(setUp, "salt")}"));
        }

        Assert.NotEmpty(results);
        Assert.True(results.TrueForAll(result => result.Products == expected), string.Join(' ', results));
    }

    /// <returns>The products with which its test starts.</returns>
    private async Task<string> RunClassAsync(Type setUp, string own)
    {
        var shop = _tests.Fixture;
        var runAsync = setUp.GetMethod("RunAsync")!.CreateDelegate<Func<SetUpClients, string, Task>>();
        var series = new ClassSeries<ShopDatabase>(_tests, own, setUp);
        using var client = _application.GetTestClient();
        var products = "";
        try
        {
            await series.SetUpAsync(() => runAsync(new SetUpClients(shop.ConnectionString, client), own));
            await series.RunAsync(async () => products = await shop.RunAsync(ShopDatabase.Products));
            return products;
        }
        finally
        {
            await series.EndAsync();
        }
    }

    private static class UnloggedSeed
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            using var connection = shop.Open();
            SetUpClients.Run(connection, "BEGIN; UPDATE orders SET product = product");
            if (!_isDone)
            {
                SetUpClients.Run(connection, SetUpClients.Insert("milk"));
            }

            SetUpClients.Run(connection, "COMMIT");
            _isDone = true;
            shop.Run(SetUpClients.Insert(own));
            return Task.CompletedTask;
        }
    }
}
