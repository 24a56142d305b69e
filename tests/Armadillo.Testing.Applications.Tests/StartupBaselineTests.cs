using System.Data.Common;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using MySqlConnector;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Tests start an application that migrates. Each reset is compared with a dump.</summary>
public sealed class StartupBaselineTests
{
    private const string Kept = "the baseline now includes what";
    private const string Slow = "slow reset";
    private const string Orders = "CREATE TABLE IF NOT EXISTS orders (id int)";
    private const string Invoices = "CREATE TABLE IF NOT EXISTS invoices (id int)";
    private const string Tables = "SELECT string_agg(tablename, ',' ORDER BY tablename) FROM pg_tables WHERE schemaname = 'public'";

    [Theory]
    [InlineData("efcore", "")]
    [InlineData("efmigrations", "sample")]
    [InlineData("dbup", "sample")]
    [InlineData("fluentmigrator", "sample")]
    [InlineData("martenschema", "")]
    public async Task A_factory_for_each_test_migrates_once(string migrator, string seeds)
    {
        await using var tests = new TestSeries<Database>(() => new(new PostgresSpec()) { BaselineAfterStartup = true });

        Assert.Contains(Kept, await OrderAsync("tea"), StringComparison.Ordinal);
        Assert.Empty(await OrderAsync("water"));

        Task<string> OrderAsync(string product) => tests.RunAsync(async () =>
        {
            await using var factory = new WebApplicationFactory<Program>();
            using var client = factory
                .WithWebHostBuilder(builder => builder.UseSetting($"ConnectionStrings:{migrator}", tests.Fixture.ConnectionString))
                .CreateClient();
            Assert.Equal(seeds, await client.GetStringAsync("/orders"));
            (await client.PostAsync($"/orders/{product}", content: null)).EnsureSuccessStatusCode();
            await tests.Fixture.Topology.WaitForAsync(
                "the order is stored", token => client.GetStringAsync("/orders", token), text => text != seeds);
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_test_creates_is_reset_and_the_schema_of_a_running_application_stays(bool isMariaDb)
    {
        await using var tests = new TestSeries<Database>(
            () => new(isMariaDb ? new MariaDbSpec() : new PostgresSpec()) { BaselineAfterStartup = true });
        var database = tests.Fixture;
        IHost? application = null;

        var first = await tests.RunAsync(async () =>
        {
            application = await database.StartApplicationAsync($"{Orders}; INSERT INTO orders VALUES (1)");
            await database.RunAsync("INSERT INTO orders VALUES (2)");
        });
        var second = await tests.RunAsync(() => database.RunAsync("CREATE TABLE own (id int); ALTER TABLE orders ADD note text"));
        await tests.RunAsync(async () =>
        {
            Assert.Equal("1", await database.RunAsync("SELECT sum(id) FROM orders"));
            await database.RunAsync("CREATE TABLE own (id int); ALTER TABLE orders ADD note text");
        });

        application!.Dispose();
        Assert.DoesNotContain(Slow, first, StringComparison.Ordinal);
        Assert.Contains(Slow, second, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Applications_with_different_migrations_never_get_each_others_schema(bool differInServices)
    {
        await using var tests = CreateSeries();

        foreach (var (migration, table) in new[] { (Orders, "orders"), (Invoices, "invoices"), ("SELECT 1", ""), (Orders, "orders") })
        {
            await tests.RunAsync(async () =>
            {
                using var application = await tests.Fixture.StartApplicationAsync(migration, isInConfiguration: !differInServices);
                Assert.Equal(table, await tests.Fixture.RunAsync(Tables));
                await application.StopAsync();
            });
        }
    }

    [Fact]
    public async Task Another_application_is_refused_when_the_test_has_already_used_the_schema()
    {
        await using var tests = CreateSeries();
        await tests.RunAsync(() => tests.Fixture.RunApplicationAsync(Orders));

        await tests.RunAsync(async () =>
        {
            await tests.Fixture.RunAsync("INSERT INTO orders VALUES (1)");

            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => tests.Fixture.RunApplicationAsync(Invoices));

            Assert.Contains("differs in the setting Migration", error.Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task What_a_test_writes_before_the_startup_does_not_join_the_baseline()
    {
        await using var tests = CreateSeries();

        var output = await tests.RunAsync(async () =>
        {
            await tests.Fixture.RunAsync(Invoices);
            await tests.Fixture.RunApplicationAsync(Orders);
        });

        Assert.DoesNotContain(Kept, output, StringComparison.Ordinal);
        await tests.RunAsync(async () => Assert.Equal("", await tests.Fixture.RunAsync(Tables)));
    }

    [Fact]
    public async Task Seeds_that_each_startup_inserts_do_not_add_up()
    {
        await using var tests = CreateSeries();

        for (var test = 0; test < 3; test++)
        {
            await tests.RunAsync(async () =>
            {
                await tests.Fixture.RunApplicationAsync($"{Orders}; INSERT INTO orders VALUES (1)");
                Assert.Equal("1", await tests.Fixture.RunAsync("SELECT count(*) FROM orders"));
            });
        }
    }

    [Fact]
    public async Task Without_the_option_the_schema_is_removed()
    {
        await using var tests = new TestSeries<Database>(() => new(new PostgresSpec()));

        Assert.Contains(Slow, await tests.RunAsync(() => tests.Fixture.RunApplicationAsync(Orders)), StringComparison.Ordinal);

        await tests.RunAsync(async () => Assert.Equal("", await tests.Fixture.RunAsync(Tables)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_next_class_takes_the_server_over_unless_something_was_left_on_it(bool leavesRow)
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new());
        var (first, second) = (tests.Create(CreateFixture), tests.Create(CreateFixture));
        await first.StartAsync();
        var address = first.ConnectionString;
        await tests.TryRunAsync(async () => await (await StartAsync(address, Orders, isInConfiguration: true)).StopAsync(), [first]);
        await RunAsync(address, leavesRow ? "INSERT INTO orders VALUES (1)" : "SELECT 1");
        await first.DisposeAsync();

        await second.StartAsync();

        Assert.Equal(leavesRow ? "" : "orders", await RunAsync(second.ConnectionString, Tables));
        await second.DisposeAsync();

        static PostgresFixture CreateFixture() => new() { BaselineAfterStartup = true };
    }

    private static TestSeries<Database> CreateSeries() => new(() => new(new PostgresSpec()) { BaselineAfterStartup = true });

    private static async Task<string> RunAsync(string connectionString, string sql, bool isMariaDb = false)
    {
        await using DbConnection connection = isMariaDb
            ? new MySqlConnection($"{connectionString};Pooling=false")
            : new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return $"{await command.ExecuteScalarAsync()}";
    }

    private static async Task<IHost> StartAsync(string connectionString, string migration, bool isInConfiguration, bool isMariaDb = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Shop" });
        builder.Configuration["Database"] = connectionString;
        builder.Configuration["Migration"] = isInConfiguration ? migration : "";
        builder.Services.TryAddSingleton(new Script(migration));
        var host = builder.Build();
        await RunAsync(connectionString, host.Services.GetRequiredService<Script>().Sql, isMariaDb);
        await host.StartAsync();
        return host;
    }

    private sealed record Script(string Sql);

    private sealed class Database(ITopologySpec spec) : SystemFixture(spec)
    {
        private readonly bool _isMariaDb = spec is MariaDbSpec;

        public string ConnectionString => Topology.Instances[0].Access["connectionString"];

        public Task<string> RunAsync(string sql) => StartupBaselineTests.RunAsync(ConnectionString, sql, _isMariaDb);

        public Task<IHost> StartApplicationAsync(string migration, bool isInConfiguration = true) =>
            StartupBaselineTests.StartAsync(ConnectionString, migration, isInConfiguration, _isMariaDb);

        public async Task RunApplicationAsync(string migration)
        {
            using var host = await StartApplicationAsync(migration);
            await host.StopAsync();
        }

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.VerifyReset = true);
    }
}
