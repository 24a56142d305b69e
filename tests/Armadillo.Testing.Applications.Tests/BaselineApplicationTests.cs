using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>The fixture runs an application once, and every test begins with what that has written.</summary>
public sealed class BaselineApplicationTests
{
    private const string Slow = "slow reset";

    [Theory]
    [InlineData("efcore", "")]
    [InlineData("efmigrations", "sample")]
    [MatrixData("dbup", "sample")]
    [MatrixData("fluentmigrator", "sample")]
    [MatrixData("martenschema", "")]
    public async Task A_factory_for_each_test_finds_its_schema_and_resets_are_fast(string migrator, string seeds)
    {
        await using var tests = new TestSeries<ShopDatabase>(
            () => new(new PostgresSpec()) { BaselineApplication = db => CreateFactory(db.ConnectionString) });

        Assert.DoesNotContain(Slow, await OrderAsync("tea"), StringComparison.Ordinal);
        Assert.Empty(await OrderAsync("water"));

        Task<string> OrderAsync(string product) => tests.RunAsync(async () =>
        {
            await using var factory = CreateFactory(tests.Fixture.ConnectionString);
            using var client = factory.CreateClient();
            Assert.Equal(seeds, await client.GetStringAsync("/orders"));
            (await client.PostAsync($"/orders/{product}", content: null)).EnsureSuccessStatusCode();
            await tests.Fixture.Topology.WaitForAsync(
                "the order is stored", token => client.GetStringAsync("/orders", token), text => text != seeds);
        });

        WebApplicationFactory<Program> CreateFactory(string connectionString) => new WebApplicationFactory<Program>()
            .WithWebHostBuilder(builder => builder.UseSetting($"ConnectionStrings:{migrator}", connectionString));
    }

    [Theory]
    [InlineData(1)]
    [MatrixData(2)]
    public async Task In_any_order_each_test_has_the_data_that_it_has_alone(int seed)
    {
        Func<ShopCache, Task>[] scenarios =
        [
            _ => Task.CompletedTask,
            cache => cache.RunApplicationAsync(address => ShopCache.SeedAsync(address, "milk")),
            cache => cache.RunApplicationAsync(address => ShopCache.AddAsync(address, "demo")),
            cache => cache.RunApplicationAsync(address => ShopCache.RunAsync(address, "LSET", ShopCache.Key, 0, "rice")),
            cache => cache.RunApplicationAsync(async address =>
            {
                await ShopCache.RunAsync(address, "FLUSHALL");
                await ShopCache.SeedAsync(address, "salt");
            }),
            cache => Assert.ThrowsAnyAsync<Exception>(() => cache.RunApplicationAsync(address => ShopCache.RunAsync(address, "MISSING"))),
            async cache => cache.Shared ??= await cache.StartApplicationAsync("tea"),
            async cache =>
            {
                await cache.AddAsync("own");
                using var stub = Host.CreateEmptyApplicationBuilder(settings: null).Build();
                await stub.StartAsync();
                await cache.RunApplicationAsync(address => ShopCache.SeedAsync(address, "milk"));
                await stub.StopAsync();
            },
        ];
        string[] expected = ["tea", "tea", "demo,tea", "rice", "salt", "tea", "tea", "own,tea"];
        int[] order = [.. Enumerable.Range(0, scenarios.Length), .. Enumerable.Range(0, scenarios.Length)];
        new Random(seed).Shuffle(order);
        await using var tests = new TestSeries<ShopCache>(() => new()
        {
            BaselineApplication = db => ShopCache.CreateHost(db.ConnectionString, "tea"),
        });

        foreach (var index in order)
        {
            await tests.RunAsync(async () =>
            {
                await scenarios[index](tests.Fixture);
                Assert.Equal((index, expected[index]), (index, await ShopCache.ListAsync(tests.Fixture.ConnectionString)));
            });
        }

        await tests.Fixture.Shared!.StopAsync();
    }

    [Fact]
    public async Task The_application_of_a_system_writes_to_all_its_servers()
    {
        await using var tests = new TestSeries<Servers>(() => new(new PostgresSpec { Name = "db" }, new RedisSpec { Name = "cache" })
        {
            BaselineApplication = servers =>
            {
                var error = Assert.Throws<InvalidOperationException>(() => servers.ConnectionString);
                Assert.Contains("db, cache", error.Message, StringComparison.Ordinal);
                using var cache = ConnectionMultiplexer.Connect(servers["cache"].Access["connectionString"]);
                cache.GetDatabase().StringSet("visits", 1);
                return CreateHost(servers["db"].Access["connectionString"], Seed("tea"));
            },
        });

        for (var test = 0; test < 2; test++)
        {
            await tests.RunAsync(async () =>
            {
                await using var cache = await ConnectionMultiplexer.ConnectAsync(tests.Fixture["cache"].Access["connectionString"]);
                Assert.Equal(2, await cache.GetDatabase().StringIncrementAsync("visits"));
                var connectionString = tests.Fixture["db"].Access["connectionString"];
                Assert.Equal("milk,tea", await RunAsync(connectionString, $"INSERT INTO orders VALUES ('milk'); {Products}"));

                // The slow reset, too, returns to what the application has written.
                await RunAsync(connectionString, test == 0 ? "DROP TABLE orders" : Products);
            });
        }
    }

    [Fact]
    public async Task A_task_decides_when_the_startup_is_over_and_its_application_is_stopped()
    {
        var isStopped = false;
        await using var tests = new TestSeries<RedisFixture>(
            () => new() { BaselineApplication = db => StartAsync(db.ConnectionString) });

        await tests.RunAsync(async () => Assert.Equal("early,late", await ShopCache.ListAsync(tests.Fixture.ConnectionString)));

        Assert.True(isStopped);

        async Task<IHost> StartAsync(string connectionString)
        {
            var host = ShopCache.CreateHost(connectionString, "early");
            await host.StartAsync();
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(() => isStopped = true);
            await ShopCache.AddAsync(connectionString, "late");
            return host;
        }
    }

    [Fact]
    public async Task The_asynchronous_form_decides_when_the_startup_is_over_and_its_application_is_stopped()
    {
        var isStopped = false;
        await using var tests = new TestSeries<PostgresFixture>(() => new()
        {
            BaselineApplicationAsync = async (db, cancellationToken) =>
            {
                var factory = new WebApplicationFactory<Program>()
                    .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:dbup", db.ConnectionString));
                factory.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(() => isStopped = true);
                await RunAsync(db.ConnectionString, "CREATE TABLE late AS SELECT 'seed' AS name").WaitAsync(cancellationToken);
                return factory;
            },
        });

        await tests.RunAsync(async () => Assert.Equal("seed", await RunAsync(tests.Fixture.ConnectionString, "SELECT name FROM late")));

        Assert.True(isStopped);
    }

    [Fact]
    public async Task The_connections_that_track_a_large_Redis_baseline_are_no_clients()
    {
        await using var tests = await Series.StartAsync(() => new RedisFixture());
        var server = tests.Fixture.Server;
        await server.ExecuteAsync("DEBUG", "POPULATE", "1000");

        await tests.RunAsync(() => server.ExecuteAsync("DEL", "key:1"));

        Assert.Contains("tracking_clients:1", await server.ExecuteAsync("INFO", "clients"), StringComparison.Ordinal);
        await tests.Fixture.Topology.WaitForAsync(
            "no client is left", tests.Fixture.Topology.Activity.MayHaveClientsAsync, mayHaveClients => !mayHaveClients);
    }

    [Fact]
    public async Task The_baseline_waits_for_an_application_that_computes_before_it_writes_its_seed()
    {
        await using var system = await TestSystem.CreateAsync(new RedisSpec());
        using var host = await system.StartApplicationAsync(services => services.AddHostedService(_ => new BusyMigrator(system)));

        await system.ResetAsync();

        Assert.Equal("tea", await ShopCache.ListAsync(system.ConnectionString));
    }

    [Fact]
    public async Task Both_forms_at_once_are_refused()
    {
        await using var fixture = new RedisFixture
        {
            BaselineApplication = _ => Task.CompletedTask,
            BaselineApplicationAsync = (_, _) => Task.FromResult<IAsyncDisposable?>(null),
        };

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => fixture.StartAsync());

        Assert.Contains("sets both BaselineApplication and BaselineApplicationAsync", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_startup_fails_the_fixture_with_the_cause_and_the_remedy()
    {
        await using var fixture = new PostgresFixture
        {
            BaselineApplication = db => CreateHost(db.ConnectionString, "CREATE EXTENSION dblink"),
        };

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => fixture.StartAsync());

        Assert.StartsWith("The BaselineApplication of PostgresFixture failed: 42501", error.Message, StringComparison.Ordinal);
        Assert.Contains("Superuser = true", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Something_that_is_no_application_is_refused()
    {
        await using var fixture = new RedisFixture { BaselineApplication = _ => new MemoryStream() };

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => fixture.StartAsync());

        Assert.Contains("MemoryStream instead of a WebApplicationFactory", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fixtures_with_different_applications_do_not_share_a_server()
    {
        await using var tests = new TestSeries<RedisFixture>(() => CreateFixture("tea"));
        await using var other = tests.Create(() => CreateFixture("milk"));

        await tests.RunAsync(async () => Assert.Equal("tea", await ShopCache.ListAsync(tests.Fixture.ConnectionString)));
        await tests.RunAsync(async () => Assert.Equal("milk", await ShopCache.ListAsync(other.ConnectionString)), [other]);

        static RedisFixture CreateFixture(string product) =>
            new() { BaselineApplication = db => ShopCache.CreateHost(db.ConnectionString, product) };
    }

    private sealed class BusyMigrator(TestSystem system) : BackgroundService
    {
        private readonly string _connectionString = system.ConnectionString;

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            // The input of the test: several quiet periods without any sign on the server.
            var watch = System.Diagnostics.Stopwatch.StartNew();
            while (watch.Elapsed < TimeSpan.FromSeconds(1.5))
            {
                Thread.SpinWait(1000);
            }

            return ShopCache.AddAsync(_connectionString, "tea");
        }
    }

    private sealed class Servers(params IReadOnlyList<ITopologySpec> specs) : SystemFixture(specs);
}
