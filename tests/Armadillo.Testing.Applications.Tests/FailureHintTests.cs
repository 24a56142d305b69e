using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;
using Npgsql;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Each hint appears alone, and not for a failure that has another cause. A remedy that no other test shows is tried.</summary>
public sealed class FailureHintTests(FailureHintTests.Restricted restricted, FailureHintTests.Prepared prepared)
    : IClassFixture<FailureHintTests.Restricted>, IClassFixture<FailureHintTests.Prepared>
{
    private const string Misspelled = "SELECT * FROM ordres";
    private const string KeyedSeed = "CREATE TABLE IF NOT EXISTS roles (name text PRIMARY KEY); INSERT INTO roles VALUES ('admin')";

    [Fact]
    public async Task A_test_that_runs_out_of_connections_passes_with_fewer()
    {
        var tests = restricted.Tests;

        AssertHint("run out of connections", await tests.RunFailingAsync(() => OpenAsync(tests.Fixture, disposesEach: false)));

        await tests.RunAsync(() => OpenAsync(tests.Fixture, disposesEach: true));

        static async Task OpenAsync(ShopDatabase shop, bool disposesEach)
        {
            var sources = Enumerable.Range(0, 25).Select(_ => NpgsqlDataSource.Create(shop.ConnectionString)).ToList();
            try
            {
                foreach (var source in sources)
                {
                    await (await source.OpenConnectionAsync()).DisposeAsync();
                    if (disposesEach)
                    {
                        await source.DisposeAsync();
                    }
                }
            }
            finally
            {
                sources.ForEach(source => source.Dispose());
            }
        }
    }

    [Fact]
    public async Task An_error_that_only_the_log_shows_gets_its_advice_behind_status_500()
    {
        const string Create = "CREATE EXTENSION dblink";
        var tests = restricted.Tests;

        AssertHint("Set Superuser = true", await FailAsync("Expected: OK\nActual: InternalServerError"));
        AssertNoHint(await FailAsync("Expected: 1\nActual: 2"));

        Task<string> FailAsync(string message) => tests.RunFailingAsync(async () =>
        {
            // The server writes its log before it responds.
            await Assert.ThrowsAsync<PostgresException>(() => tests.Fixture.RunAsync(Create));
            Assert.Fail(message);
        });
    }

    [Fact]
    public async Task A_denied_test_learns_the_line_that_gave_its_table_away()
    {
        var tests = restricted.Tests;

        AssertHint("line 2 .*Superuser = true", await tests.RunFailingAsync(() => tests.Fixture.RunAsync(Products)));
        AssertHint("line 2 .*Superuser = true", await tests.RunThrowingAsync<TestDatabase>(db => db.ExecuteAsync(Products)));
    }

    [Fact]
    public async Task A_test_whose_connection_was_ended_learns_by_which_test_and_why()
    {
        await using var tests = await StartAsync(new PostgresSpec());
        var shop = tests.Fixture;
        await using var kept = new NpgsqlConnection($"{shop.ConnectionString};Pooling=false");
        await using var query = new NpgsqlCommand("SELECT 1", kept);
        await kept.OpenAsync();
        await tests.RunAsync(() => shop.RunAsync(Orders));

        const string Restart = "the reset after test 1 has restarted postgres, because the test changed the schema";
        AssertHint(Restart, await tests.RunFailingAsync(query.ExecuteScalarAsync));
        AssertHint(Restart, await tests.RunFailingAsync(query.ExecuteScalarAsync));

        await kept.OpenAsync();
        AssertNoHint(await tests.RunFailingAsync(async () =>
        {
            await shop["postgres"].KillAsync();
            await query.ExecuteScalarAsync();
        }));
        await tests.RunAsync(async () =>
        {
            await kept.OpenAsync();
            await using var forgotten = new NpgsqlCommand("BEGIN; SELECT txid_current()", kept);
            await forgotten.ExecuteScalarAsync();
        });
        AssertHint("after test 5 has ended connections.*left open.*during test 4", await tests.RunFailingAsync(query.ExecuteScalarAsync));

        AssertNoHint(await tests.RunFailingAsync(() => shop.RunAsync("SELECT pg_terminate_backend(pg_backend_pid())")));
        AssertNoHint(await tests.RunFailingAsync(() => throw new IOException("Broken pipe")));
        await tests.RunAsync(() => shop.RunAsync(query.CommandText));
        await using var unopened = new NpgsqlConnection(shop.ConnectionString);
        AssertNoHint(await tests.RunFailingAsync(() => unopened.BeginTransactionAsync().AsTask()));
    }

    [Fact]
    public async Task So_does_a_test_on_MariaDB()
    {
        await using var tests = await StartAsync(CreateMariaDb());
        await using var kept = new MySqlConnection($"{tests.Fixture.ConnectionString};Pooling=false");
        await using var query = new MySqlCommand("SELECT 1", kept);
        await kept.OpenAsync();
        await tests.RunAsync(() => tests.Fixture.RunAsync("CREATE VIEW orders AS SELECT 1 AS id"));

        AssertHint("after test 1 has restarted .*orders was created", await tests.RunFailingAsync(query.ExecuteScalarAsync));
        await tests.RunAsync(() => tests.Fixture.RunAsync(query.CommandText));
    }

    [Fact]
    public async Task A_table_that_a_running_application_has_lost_gets_the_advice_to_keep_it()
    {
        await using var tests = await StartAsync(new PostgresSpec());
        using var application = await tests.Fixture.StartApplicationAsync("SELECT 1");
        await tests.RunAsync(() => tests.Fixture.RunAsync(Orders));

        AssertHint("removed orders.*KeepNewObjects = true", await tests.RunFailingAsync(() => tests.Fixture.RunAsync(Products)));
        AssertNoHint(await tests.RunFailingAsync(() => tests.Fixture.RunAsync(Misspelled)));
    }

    [Fact]
    public async Task A_table_of_an_application_that_a_test_has_started_stays_with_a_BaselineApplication()
    {
        await using var tests = await StartAsync(new PostgresSpec());
        await tests.RunAsync(async () => tests.Fixture.Shared = await tests.Fixture.StartApplicationAsync(Orders));
        using var application = tests.Fixture.Shared;

        AssertHint("removed orders.*BaselineApplication", await tests.RunFailingAsync(() => tests.Fixture.RunAsync(Products)));

        var cured = prepared.Tests;
        await cured.RunAsync(async () => cured.Fixture.Shared = await cured.Fixture.StartApplicationAsync(Orders));
        using var other = cured.Fixture.Shared!;
        await cured.RunAsync(() => cured.Fixture.RunAsync(Products));
        await other.StopAsync();
    }

    [Fact]
    public async Task A_seed_that_fails_on_its_own_rows_passes_when_it_skips_them()
    {
        const string SkippingSeed = $"{KeyedSeed} ON CONFLICT DO NOTHING";
        var tests = prepared.Tests;

        AssertHint("Let the seed skip rows", await tests.RunFailingAsync(() => tests.Fixture.RunApplicationAsync(KeyedSeed)));
        AssertNoHint(await tests.RunFailingAsync(async () =>
        {
            await tests.Fixture.RunApplicationAsync(SkippingSeed);
            await tests.Fixture.RunAsync(KeyedSeed);
        }));
        await tests.RunAsync(() => tests.Fixture.RunApplicationAsync(SkippingSeed));
    }

    [Fact]
    public async Task A_TestDatabase_has_the_tables_of_the_baseline_application()
    {
        var tests = prepared.Tests;

        Assert.Empty(await tests.TryRunAsync<TestDatabase>(db => db.ExecuteAsync(Products)));
        AssertNoHint(await tests.RunThrowingAsync<TestDatabase>(db => db.ExecuteAsync(Misspelled)));
    }

    [Fact]
    public async Task The_work_of_another_set_up_is_shared_with_OnceAsync()
    {
        var warnings = new RunWarnings();
        var spec = new PostgresSpec { Migrations = [SqlMigration.FromSql(Orders)] };
        await using var tests = await Series.StartAsync(() => new ShopDatabase(spec), warnings.CreateRun());
        var shop = tests.Fixture;
        await SetUpAsync("First", "Seed", SeedAsync);
        var unrelated = await SetUpAsync("Other", "Connect", () => shop.RunAsync("SELECT 1"));

        AssertHint("notes existed during the set-up of First.*OnceAsync", await unrelated.RunFailingAsync(ReadNotesAsync));
        AssertNoHint(await unrelated.RunFailingAsync(ExpectTeaAsync));
        AssertNoHint(await unrelated.RunFailingAsync(() => shop.RunAsync(Misspelled)));

        var failed = await SetUpAsync("Failed", "Read", () => Assert.ThrowsAnyAsync<Exception>(ReadNotesAsync));
        await failed.EndAsync();
        Assert.Matches("no test of Failed ran.*only the tests of First.*OnceAsync", Assert.Single(warnings));

        foreach (var name in new[] { "FirstCured", "SecondCured" })
        {
            var cured = await SetUpAsync(name, "Declare", () => shop.OnceAsync("seed", _ => SeedAsync()));
            await cured.RunAsync(ExpectTeaAsync);
            await cured.RunAsync(ReadNotesAsync);
        }

        Task SeedAsync() => shop.RunAsync($"CREATE TABLE notes (); {Seed("tea")}");
        Task ReadNotesAsync() => shop.RunAsync("SELECT count(*) FROM notes");
        async Task ExpectTeaAsync() => Assert.Equal("tea", await shop.RunAsync(Products));

        async Task<ClassSeries<ShopDatabase>> SetUpAsync(string name, string method, Func<Task> setUpAsync)
        {
            var series = new ClassSeries<ShopDatabase>(tests, name, method: method);
            await series.SetUpAsync(setUpAsync);
            return series;
        }
    }

    [Theory]
    [InlineData("CREATE TABLE IF NOT EXISTS notes ()", true)]
    [InlineData("DROP TABLE orders", false)]
    [InlineData("REFRESH MATERIALIZED VIEW stamp", false)]
    public async Task The_summary_advises_a_migration_only_where_that_makes_the_reset_fast(string sql, bool isAdvised)
    {
        var schema = SqlMigration.FromSql($"{Orders}; CREATE MATERIALIZED VIEW stamp AS SELECT now()");
        await using var tests = await StartAsync(new PostgresSpec { Migrations = [schema] });
        await tests.RunAsync(() => tests.Fixture.RunAsync(sql));

        tests.Run.TimeSummary.CountReset(nameof(ShopDatabase), TimeSpan.FromHours(1));
        var line = Assert.Single(tests.Run.DescribeTime());
        tests.Run.TimeSummary.CountTest(TimeSpan.FromDays(1));

        Assert.Equal(isAdvised, line.Contains("in the spec's Migrations", StringComparison.Ordinal));
        if (isAdvised)
        {
            await using var cured = await StartAsync(
                new PostgresSpec { Migrations = [schema, SqlMigration.FromSql(sql)], CacheMigrations = false });
            Assert.Equal("", await cured.RunAsync(() => cured.Fixture.RunAsync(sql)));
        }
    }

    private static Task<TestSeries<ShopDatabase>> StartAsync(ITopologySpec spec) => Series.StartAsync(() => new ShopDatabase(spec));

    private static void AssertHint(string pattern, string output) =>
        Assert.Matches(pattern, Assert.Single(output.Split('\n'), line => line.Contains("] hint: ", StringComparison.Ordinal)));

    private static void AssertNoHint(string output) => Assert.DoesNotContain("] hint: ", output, StringComparison.Ordinal);

    /// <summary>Has few connections, and a table that the user of the tests cannot read.</summary>
    public sealed class Restricted : SharedShop
    {
        private protected override TestSeries<ShopDatabase> Create() => new(() => new(new PostgresSpec
        {
            Settings = new Dictionary<string, string> { ["max_connections"] = "20" },
            Migrations = [SqlMigration.FromSql($"{Orders};\nALTER TABLE orders OWNER TO postgres")],
            CacheMigrations = false,
        }));
    }

    public sealed class Prepared : SharedShop
    {
        private protected override TestSeries<ShopDatabase> Create() => new(
            () => new(new PostgresSpec()) { BaselineApplication = db => CreateHost(db.ConnectionString, $"{Orders}; {KeyedSeed}") });
    }
}
