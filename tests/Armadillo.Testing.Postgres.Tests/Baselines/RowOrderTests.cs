using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>The order in which a query without ORDER BY returns the seeded rows.</summary>
[Slow]
[Collection(nameof(ForeignServer))]
public sealed class RowOrderTests
{
    /// <summary>The server puts short rows into the gaps that long ones have left in earlier pages.</summary>
    private const string Schema = """
        CREATE TABLE films AS SELECT id, repeat('x', id * id % 997) AS body FROM generate_series(1, 1000) id;
        ALTER TABLE films ADD PRIMARY KEY (id); ALTER TABLE films CLUSTER ON films_pkey;
        CREATE TABLE rentals (film int REFERENCES films); INSERT INTO rentals VALUES (1);
        CREATE TABLE pictures (id int, body text); ALTER TABLE pictures ALTER body SET STORAGE EXTERNAL;
        INSERT INTO pictures SELECT id, repeat('x', 100000) FROM generate_series(1, 12) id;
        CREATE TABLE products AS SELECT id, repeat('x', id * id % 499) AS body FROM generate_series(1, 1001) id;
        CREATE TABLE touched AS SELECT id, '' AS body FROM generate_series(1, 1001) id;
        CREATE TABLE appended AS TABLE touched;
        """;

    private readonly ForeignServer _foreign;

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public RowOrderTests(ForeignServer foreign)
    {
        _foreign = foreign;
        ResourceOwner.ForSetUp().Enter();
    }

    [Fact]
    public Task A_table_with_few_rows_keeps_its_order_however_wide_they_are() =>
        AssertKeepsOrderAsync(new PostgresSpec(), restoresRowOrder: false, "pictures", "films");

    [Fact]
    public Task The_setting_keeps_the_order_of_a_large_table_on_an_existing_server() =>
        AssertKeepsOrderAsync(new PostgresSpec { ExistingServer = _foreign.ConnectionString }, restoresRowOrder: true, "products");

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(The_setting_keeps_the_order_of_a_large_table_on_an_existing_server))]
    public Task The_setting_keeps_the_order_of_a_large_table_on_the_newest_server() =>
        AssertKeepsOrderAsync(new PostgresSpec { Executable = Prerequisites.NewestPostgresServer }, restoresRowOrder: true, "products");

    [Fact]
    public async Task A_failed_test_names_the_setting_only_if_it_has_read_a_reordered_table_unsorted()
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(new PostgresSpec(), restoresRowOrder: false));
        await tests.RunAsync(() => tests.Fixture.RunAsync("""
            DELETE FROM products WHERE id = 1; UPDATE touched SET id = id WHERE id = 1; DELETE FROM pictures WHERE id = 1;
            INSERT INTO appended VALUES (0); DELETE FROM appended WHERE id = 1001
            """));

        Assert.Matches("hint: the order of the rows in public.products on db has .*RestoreRowOrder", await FailAsync(tests, "products"));
        Assert.Contains("public.touched", await FailAsync(tests, "touched"), StringComparison.Ordinal);
        foreach (var source in new[] { "pictures", "appended", "products ORDER BY id" })
        {
            await tests.RunAsync(async () => Assert.Equal("1", await tests.Fixture.RunAsync($"SELECT id FROM {source} LIMIT 1")));
            Assert.DoesNotContain("RestoreRowOrder", await FailAsync(tests, source), StringComparison.Ordinal);
        }

        await tests.RunAsync(() => tests.Fixture.RunAsync("DROP TABLE rentals"));
        Assert.DoesNotContain("RestoreRowOrder", await FailAsync(tests, "products"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_open_transaction_that_keeps_the_order_from_being_restored_causes_the_slow_path()
    {
        await using var tests = await Series.StartAsync(() => new Seeded(new PostgresSpec(), restoresRowOrder: false));
        await using var reader = await tests.Fixture.OpenAsync();
        await SeededTables.RunAsync(reader, "BEGIN; SELECT count(*) FROM films");

        var output = await tests.RunAsync(() => tests.Fixture.RunAsync("DELETE FROM films WHERE id = 2"));

        Assert.Contains("the order of the rows in table public.films could not be restored", output, StringComparison.Ordinal);
        var misplaced = "SELECT count(*) FROM (SELECT id, row_number() OVER () FROM films) r WHERE id <> row_number";
        await tests.RunAsync(async () => Assert.Equal("0", await tests.Fixture.RunAsync(misplaced)));
    }

    private static Task<string> FailAsync(TestSeries<Seeded> tests, string source) =>
        tests.RunFailingAsync(async () => Assert.Fail($"{await tests.Fixture.RunAsync($"SELECT id FROM {source} LIMIT 1")}"));

    private static async Task AssertKeepsOrderAsync(PostgresSpec spec, bool restoresRowOrder, params string[] tables)
    {
        await using var tests = new TestSeries<Seeded>(() => new Seeded(spec, restoresRowOrder) { VerifiesReset = true });
        foreach (var change in new[] { "UPDATE # SET body = '' WHERE id = 1", "DELETE FROM # WHERE id = 2\n\nVACUUM FULL #" })
        {
            var sql = string.Join("\n\n", tables.Select(table => change.Replace("#", table)));
            Assert.Equal("", await tests.RunAsync(() => tests.Fixture.RunAsync(sql)));
            foreach (var table in tables)
            {
                var misplaced = $"SELECT count(*) FROM (SELECT id, row_number() OVER () FROM {table}) r WHERE id <> row_number";
                Assert.Equal((table, "0"), (table, await tests.Fixture.RunAsync(misplaced)));
            }
        }
    }

    private sealed class Seeded(PostgresSpec server, bool restoresRowOrder)
        : SystemFixture(server with { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] })
    {
        public bool VerifiesReset { get; init; }

        public async Task<NpgsqlConnection> OpenAsync()
        {
            var connection = new NpgsqlConnection($"{this["db"].Access["connectionString"]};Pooling=false");
            await connection.OpenAsync();
            return connection;
        }

        public async Task<string?> RunAsync(string sql)
        {
            await using var connection = await OpenAsync();
            return await SeededTables.RunAsync(connection, sql);
        }

        protected override void ConfigureServices(IServiceCollection services) => services.Configure<TestOptions>(options =>
        {
            options.VerifyReset = VerifiesReset;
            options.RestoreRowOrder = restoresRowOrder;
            options.FailureBundles = false;
        });
    }
}
