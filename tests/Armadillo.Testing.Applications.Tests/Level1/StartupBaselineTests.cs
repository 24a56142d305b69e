using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>With <c>BaselineAfterStartup</c>, a test gets the right data or is refused.</summary>
public sealed class StartupBaselineTests
{
    private const string Slow = "slow reset";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_application_for_each_test_finds_nothing_of_an_earlier_one(bool isDisposed)
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var hosts = new List<IHost>();

        foreach (var product in new[] { "tea", "milk" })
        {
            await tests.RunAsync(async () =>
            {
                await tests.Fixture.ExpectAsync("");
                hosts.Add(await tests.Fixture.StartApplicationAsync(product));
                await tests.Fixture.ExpectAsync(product);
                await (isDisposed ? hosts[^1].StopAsync() : Task.CompletedTask);
            });
        }

        await Task.WhenAll(hosts.Select(host => host.StopAsync()));
    }

    [Fact]
    public async Task A_shared_application_keeps_its_startup_and_what_a_test_creates_is_reset()
    {
        await using var tests = CreateSeries();
        var database = tests.Fixture;

        var first = await tests.RunAsync(async () =>
        {
            database.Shared = await database.StartApplicationAsync(Seed("tea"));
            await database.RunAsync("INSERT INTO orders VALUES ('water')");
        });
        var second = await tests.RunAsync(() => database.RunApplicationAsync("CREATE TABLE own (id int); INSERT INTO orders VALUES ('z')"));
        await tests.RunAsync(async () =>
        {
            Assert.Equal("tea", await database.RunAsync("SELECT max(product) FROM orders"));
            await database.RunAsync("CREATE TABLE own (id int)");
        });

        await database.Shared!.StopAsync();
        Assert.DoesNotContain(Slow, first, StringComparison.Ordinal);
        Assert.Contains(Slow, second, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_in_a_field_shows_that_its_application_is_shared()
    {
        await using var tests = CreateSeries();
        await using var factory = new WebApplicationFactory<Program>();
        var holder = new ClientHolder();

        for (var test = 0; test < 2; test++)
        {
            var (_, problems) = await tests.TryRunAsync(
                async () =>
                {
                    holder.Client ??= CreateClient(factory, tests.Fixture);
                    Assert.Equal("sample", await holder.Client.GetStringAsync("/orders"));
                },
                [tests.Fixture, holder]);
            Assert.Empty(problems);
        }
    }

    [Fact]
    public async Task A_test_that_calls_an_application_whose_startup_was_reset_fails_with_the_new_line()
    {
        await using var tests = CreateSeries();
        await using var factory = new WebApplicationFactory<Program>();
        HttpClient client = null!;
        await tests.RunAsync(() => client = CreateClient(factory, tests.Fixture));

        var (_, problems) = await tests.TryRunAsync(() => client.GetAsync("/nothing"), [tests.Fixture]);

        AssertRefusal(Assert.Single(problems), "whose startup was reset");
    }

    [Fact]
    public async Task A_test_that_misses_the_schema_of_an_earlier_one_fails_with_the_new_line()
    {
        await using var tests = CreateSeries();
        var database = tests.Fixture;

        var (_, unrelated) = await tests.TryRunFailingAsync(() => database.RunAsync(Products));
        await tests.RunAsync(() => database.RunApplicationAsync(Seed("tea")));
        var (_, problems) = await tests.TryRunFailingAsync(() => database.RunAsync(Products));

        Assert.Empty(unrelated);
        AssertRefusal(Assert.Single(problems), "has not kept what an application wrote in an earlier test");
    }

    [Fact]
    public async Task The_startup_of_a_shared_application_is_removed_when_that_has_stopped()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        await tests.RunAsync(async () => tests.Fixture.Shared = await tests.Fixture.StartApplicationAsync("tea"));

        await tests.Fixture.Shared!.StopAsync();

        await tests.RunAsync(() => tests.Fixture.ExpectAsync(""));
    }

    [Fact]
    public async Task An_application_that_replaces_the_shared_one_is_refused()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var cache = tests.Fixture;
        await tests.RunAsync(async () => cache.Shared = await cache.StartApplicationAsync("tea"));

        await tests.RunAsync(async () =>
        {
            await cache.Shared!.StopAsync();
            var refusal = await Record.ExceptionAsync(() => cache.RunApplicationAsync(address => ShopCache.SeedAsync(address, "milk")));
            AssertRefusal(refusal, "when an earlier test started it");
        });
    }

    [Fact]
    public async Task Tests_are_refused_when_the_shared_application_was_started_on_the_data_of_a_test()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var cache = tests.Fixture;
        await tests.RunAsync(async () =>
        {
            await cache.AddAsync("own");
            cache.Shared = await cache.StartApplicationAsync("tea");
        });

        AssertRefusal(await Record.ExceptionAsync(() => tests.RunAsync(() => { })), "changed the servers before it started Shop");

        await cache.Shared!.StopAsync();
    }

    [Fact]
    public async Task Tests_are_refused_when_the_seed_of_the_shared_application_ended_after_the_capture()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var (cache, seed) = (tests.Fixture, new TaskCompletionSource());
        await tests.RunAsync(async () =>
        {
            cache.Shared = await cache.StartApplicationAsync("tea", () => seed.Task);
            seed.SetResult();
            await cache.Shared.Services.GetServices<IHostedService>().OfType<BackgroundService>().Single().ExecuteTask!;
        });

        AssertRefusal(await Record.ExceptionAsync(() => tests.RunAsync(() => { })), "after the baseline was captured");

        await cache.Shared!.StopAsync();
    }

    [Fact]
    public Task Without_an_adapter_a_running_application_keeps_its_startup() => RunOutsideOfTestsAsync(async () =>
    {
        await using var cache = CreateCache();
        await cache.StartAsync();
        using var host = await cache.StartApplicationAsync("tea");
        await cache.AddAsync("own");

        await cache.ResetAsync();
        await cache.ExpectAsync("tea");

        await host.StopAsync();
        await cache.ResetAsync();
        await cache.ExpectAsync("");
    });

    [Fact]
    public async Task A_test_that_fails_on_a_shared_application_which_writes_after_its_startup_names_the_option()
    {
        await using var tests = CreateSeries();
        var database = tests.Fixture;

        var (_, problems) = await tests.TryRunFailingAsync(async () =>
        {
            database.Shared = await database.StartApplicationAsync("SELECT 1");
            await database.RunAsync(Products);
        });

        AssertRefusal(Assert.Single(problems), "as in ApplicationStarted");
        await database.Shared!.StopAsync();
    }

    private static ShopCache CreateCache() => new() { BaselineAfterStartup = true };

    private static ShopDatabase CreateDatabase() => new(new PostgresSpec()) { BaselineAfterStartup = true };

    private static TestSeries<ShopDatabase> CreateSeries() => Series.AtLevel1(CreateDatabase);

    private static Task RunOutsideOfTestsAsync(Func<Task> runAsync)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(runAsync);
        }
    }

    private static HttpClient CreateClient(WebApplicationFactory<Program> factory, ShopDatabase database) => factory
        .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:dbup", database.ConnectionString)).CreateClient();

    private static void AssertRefusal(Exception? refusal, string cause)
    {
        var message = Assert.IsType<InvalidOperationException>(refusal).Message;
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.Contains("Replace BaselineAfterStartup with BaselineApplication = db =>", message, StringComparison.Ordinal);
    }

    private sealed class ClientHolder
    {
        public HttpClient? Client { get; set; }
    }
}
