using Armadillo.Testing.Tests.Baselines;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Networks;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Respawn;
using Testcontainers.PostgreSql;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>
/// Runs the recipe of docs/servers/any-server.md and docs/start/migrating.md against an application that migrates at startup.
/// </summary>
[Needs("container-engine", "postgres")]
public sealed class RecipeTests : IAsyncLifetime
{
    private readonly Lazy<INetwork> _network = new(() => new NetworkBuilder().Build());

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_network.IsValueCreated ? _network.Value.DisposeAsync() : ValueTask.CompletedTask);

    [Fact]
    public async Task The_schema_survives_the_reset_and_a_reset_that_empties_the_journal_fails_only_its_own_test()
    {
        var keepsJournal = true;
        var database = CreateContainer().AsServer("db", reset: async (container, token) =>
        {
            await RespawnAsync(container, token);
            if (!keepsJournal)
            {
                await using var source = Npgsql.NpgsqlDataSource.Create(container.GetConnectionString());
                await source.CreateCommand("TRUNCATE \"__EFMigrationsHistory\"").ExecuteNonQueryAsync(token);
            }
        });
        var web = new ApplicationSpec<Program>("web") { Environment = { ["ConnectionStrings__Shop"] = "{db:connectionString}" } };
        await using var tests = new TestSeries<Servers>(() => new Servers(database, web));
        var shop = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await PlaceFirstOrderAsync(shop["web"].HttpClient);
            await shop.Topology.Faults.ResetConnectionsAsync(shop["db"].Connections.Requests());
            Assert.False((await shop["web"].HttpClient.PostAsync("/orders", null)).IsSuccessStatusCode);
        });
        keepsJournal = false;
        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await PlaceFirstOrderAsync(shop["web"].HttpClient);
                await shop["web"].KillAsync();
            },
            [shop]);

        Assert.Matches("(?s)web died when it was started again.*TablesToIgnore.*already exists", Assert.Single(problems).Message);
        await tests.RunAsync(() => PlaceFirstOrderAsync(shop["web"].HttpClient));
    }

    [Fact]
    public async Task An_application_in_the_test_process_finds_its_database_after_a_test_has_restarted_or_stopped_it()
    {
        var container = CreateContainer();
        await using var tests = await Series.StartAsync(() => new Servers(container.AsServer("db", reset: RespawnAsync)));
        var database = tests.Fixture["db"];
        await using var factory = new WebApplicationFactory<Program>();
        using var client = factory
            .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Shop", database.Access["connectionString"]))
            .CreateClient();

        await tests.RunAsync(async () =>
        {
            await PlaceFirstOrderAsync(client);
            await database.RestartAsync();
        });
        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                await PlaceFirstOrderAsync(client);
                await container.StopAsync();
                await container.StartAsync();
            },
            [tests.Fixture]);

        Assert.Contains("Call fixture[\"db\"].StopAsync()", Assert.Single(problems).Message, StringComparison.Ordinal);
        await tests.RunAsync(() => PlaceFirstOrderAsync(client));
    }

    private static async Task RespawnAsync(PostgreSqlContainer database, CancellationToken token)
    {
        await using var connection = new Npgsql.NpgsqlConnection(database.GetConnectionString());
        await connection.OpenAsync(token);
        var respawner = await Respawner.CreateAsync(connection, new() { TablesToIgnore = ["__EFMigrationsHistory"] });
        await respawner.ResetAsync(connection);
    }

    private static async Task PlaceFirstOrderAsync(HttpClient client)
    {
        (await client.PostAsync("/orders", null)).EnsureSuccessStatusCode();
        Assert.Equal("1", await client.GetStringAsync("/orders"));
    }

    private PostgreSqlContainer CreateContainer() => new PostgreSqlBuilder("postgres:17").WithNetwork(_network.Value).Build();

    /// <summary>Writes no core file, which would stay in the application's project folder if temporary files are on another disk.</summary>
    private sealed class Servers(params ITopologySpec[] servers) : SystemFixture(servers)
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<ArmadilloOptions>(options => options.Crashes.MaxCoreBytes = 0);
    }
}
