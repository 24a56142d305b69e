using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

/// <summary>A static field shares data only if the work behind it has written. Each set-up can run in only one test.</summary>
public sealed class GuardedWriteTests(InferringShop shared) : IClassFixture<InferringShop>
{
    private const string Separate = "rice,tea and salt,tea";
    private const string Shared = "milk,rice,tea and milk,salt,tea";

    private readonly TestSeries<ShopDatabase> _tests = shared.Tests;

    [Fact]
    public Task A_cache_shares_nothing() => ExpectInTwoClassesAsync(typeof(Caches).GetNestedTypes(), Separate);

    [Fact]
    public Task Guarded_work_that_writes_is_shared_however_it_reaches_the_server() =>
        ExpectInTwoClassesAsync(typeof(Seeds).GetNestedTypes(), Shared);

    /// <summary>The other set-ups run without an application, for which each of them would wait.</summary>
    [Fact]
    public async Task Requests_to_a_test_server_are_told_apart_in_the_same_way()
    {
        var address = _tests.Fixture.ConnectionString;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        await using var application = builder.Build();
        application.MapPost("/", (string sql) => ShopDatabase.RunAsync(address, sql));
        await application.StartAsync();
        using var client = application.GetTestClient();

        await ExpectInTwoClassesAsync([typeof(LoginAtTestServer)], Separate, client);
        await ExpectInTwoClassesAsync([typeof(RegistrationAtTestServer)], Shared, client);
        await application.StopAsync();
    }

    [Fact]
    public async Task A_guarded_write_that_leaves_no_trace_in_the_log_is_shared()
    {
        await using var tests = InferringShop.CreateSeries();
        await tests.Fixture.RunAsync("ALTER TABLE orders SET UNLOGGED");
        await RunClassAsync(tests, typeof(UnloggedSeed), "rice");

        Assert.Equal("milk,salt,tea", await RunClassAsync(tests, typeof(UnloggedSeed), "salt"));
    }

    private async Task ExpectInTwoClassesAsync(Type[] setUps, string expected, HttpClient? client = null)
    {
        var results = new List<(string SetUp, string Products)>();
        foreach (var setUp in setUps)
        {
            var first = await RunClassAsync(_tests, setUp, "rice", client);
            results.Add((setUp.Name, $"{first} and {await RunClassAsync(_tests, setUp, "salt", client)}"));
        }

        Assert.NotEmpty(results);
        Assert.True(results.TrueForAll(result => result.Products == expected), string.Join(' ', results));
    }

    /// <returns>The products with which its test starts.</returns>
    private static async Task<string> RunClassAsync(TestSeries<ShopDatabase> tests, Type setUp, string own, HttpClient? client = null)
    {
        var shop = tests.Fixture;
        var runAsync = setUp.GetMethod("RunAsync")!.CreateDelegate<Func<SetUpClients, string, Task>>();
        var series = new ClassSeries<ShopDatabase>(tests, own, setUp);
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

    private static class LoginAtTestServer
    {
        private static string? _id;

        public static async Task RunAsync(SetUpClients shop, string own)
        {
            await shop.PostAsync(SetUpClients.Insert(own));
            _id ??= await shop.PostAsync(SetUpClients.Select);
        }
    }

    private static class RegistrationAtTestServer
    {
        private static bool _isDone;

        public static async Task RunAsync(SetUpClients shop, string own)
        {
            await shop.PostAsync(Seeds.Touch);
            if (!_isDone)
            {
                await shop.PostAsync(SetUpClients.Insert("milk"));
                await shop.PostAsync(SetUpClients.Select);
                _isDone = true;
            }

            await shop.PostAsync(SetUpClients.Insert(own));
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
