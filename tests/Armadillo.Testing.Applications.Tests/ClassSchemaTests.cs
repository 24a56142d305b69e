using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Classes whose set-ups create a schema or a database.</summary>
[Collection(nameof(ExistingServers))]
public sealed class ClassSchemaTests(ExistingServers existing)
{
    private const string Count = "SELECT count(*) FROM orders";

    private const string PostgresSchema = """
        CREATE EXTENSION citext;
        CREATE SCHEMA "a ""b";
        CREATE TYPE mood AS ENUM ('good');
        CREATE TYPE pair AS (a int, b int);
        CREATE DOMAIN amount AS int CHECK (VALUE > 0);
        CREATE TABLE "a ""b".members (id serial PRIMARY KEY, name citext UNIQUE, mood mood);
        CREATE TABLE visits (id int GENERATED ALWAYS AS IDENTITY, member int REFERENCES "a ""b".members) PARTITION BY HASH (id);
        CREATE TABLE all_visits PARTITION OF visits FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        CREATE INDEX ON visits (member);
        CREATE INDEX products ON orders (product);
        CREATE VIEW names AS SELECT product FROM orders;
        CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
        CREATE TRIGGER keep BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION keep()
        """;

    private const string MariaDbSchema = """
        CREATE TABLE `a ``b` (id int AUTO_INCREMENT PRIMARY KEY);
        CREATE TABLE visits (member int, FOREIGN KEY (member) REFERENCES `a ``b` (id));
        CREATE SEQUENCE numbers;
        CREATE VIEW names AS SELECT product FROM orders;
        CREATE PROCEDURE count_orders() SELECT count(*) FROM orders
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_schema_of_a_class_is_dropped_without_a_restart_comes_back_for_its_tests_and_reaches_no_other(bool isMariaDb)
    {
        await using var tests = await Series.StartAsync(() => new ShopDatabase(CreateSpec(isMariaDb)) { VerifyReset = true });
        var shop = tests.Fixture;
        var output = "";

        foreach (var name in new[] { "First", "Second" })
        {
            var series = new ClassSeries<ShopDatabase>(tests, name);
            await series.SetUpAsync(async () =>
            {
                await shop.RunAsync($"{(isMariaDb ? MariaDbSchema : PostgresSchema)}; INSERT INTO orders VALUES ('milk')");
                await shop.RunAsync("CREATE DATABASE own");
                await RunAsync($"{shop.ConnectionString};Database=own", Seed("rice"), isMariaDb);
            });
            output += await series.RunAsync(async () => Assert.Equal("2", await shop.RunAsync("SELECT count(*) FROM names")));
            await series.EndAsync();
        }

        Assert.False(output.Contains("slow reset", StringComparison.Ordinal), output);

        shop.StopVerifying();
        var (third, fourth) = (new ClassSeries<ShopDatabase>(tests, "Third"), new ClassSeries<ShopDatabase>(tests, "Fourth"));
        await third.SetUpAsync(() => shop.RunAsync("CREATE TABLE notes AS SELECT 7 AS id"));
        await tests.RunFailingAsync(() => shop.RunAsync("SELECT id FROM notes"));
        await third.RunAsync(async () => Assert.Equal("7", await shop.RunAsync("SELECT id FROM notes")));

        // No drop undoes this change.
        await fourth.SetUpAsync(() => shop.RunAsync("CREATE TABLE notes (id int); ALTER TABLE orders ADD note text"));
        await tests.RunFailingAsync(() => shop.RunAsync("SELECT note FROM orders"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task With_Shared_classes_on_an_existing_server_share_their_set_ups_and_teardowns(bool isMariaDb)
    {
        var address = await existing.GetAddressAsync(isMariaDb ? "mariadb" : "postgres");
        ITopologySpec spec = isMariaDb ? new MariaDbSpec { ExistingServer = address } : new PostgresSpec { ExistingServer = address };
        await using var tests = await Series.StartAsync(() => new ShopDatabase(spec) { ClassSetUps = ClassSetUpMode.Shared });
        var shop = tests.Fixture;
        (string SetUp, string TearDown)[] classes =
        [
            (Seed("tea"), "DROP TABLE orders"),
            ($"{Orders}; INSERT INTO orders VALUES ('tea')", "SELECT 1"),
            (Seed("tea"), "SELECT 1"),
        ];

        foreach (var (setUp, tearDown) in classes)
        {
            var series = new ClassSeries<ShopDatabase>(tests, "Class");
            await series.SetUpAsync(() => shop.RunAsync(setUp));
            await series.RunAsync(async () => Assert.Equal("2", await shop.RunAsync($"INSERT INTO orders VALUES ('own'); {Count}")));
            await series.EndAsync(() => shop.RunAsync(tearDown));
        }
    }

    [Fact]
    public async Task On_an_existing_server_the_database_of_a_class_is_there_for_each_of_its_tests()
    {
        var spec = new PostgresSpec { ExistingServer = await existing.GetAddressAsync("postgres") };
        await using var tests = await Series.StartAsync(() => new ShopDatabase(spec));
        var series = new ClassSeries<ShopDatabase>(tests, "First");
        var own = $"{tests.Fixture.ConnectionString};Database=own";

        await series.SetUpAsync(async () =>
        {
            await tests.Fixture.RunAsync("CREATE DATABASE own");
            await RunAsync(own, Seed("tea"));
        });

        await series.RunAsync(() => RunAsync(own, "INSERT INTO orders VALUES ('milk')"));
        await series.RunAsync(async () => Assert.Equal("tea", await RunAsync(own, Products)));
    }

    [Fact]
    public async Task An_existing_server_refuses_the_test_that_would_see_the_data_of_another_class()
    {
        var spec = new PostgresSpec { ExistingServer = await existing.GetAddressAsync("postgres") };
        await using var tests = await Series.StartAsync(() => new ShopDatabase(spec));
        await new ClassSeries<ShopDatabase>(tests, "First").SetUpAsync(() => tests.Fixture.RunAsync(Seed("tea")));

        var refusal = await new ClassSeries<ShopDatabase>(tests, "Second").RunRefusedAsync();

        Assert.Contains("If that is intended, set Tests:ClassSetUps=Shared", refusal, StringComparison.Ordinal);
    }

    private static ITopologySpec CreateSpec(bool isMariaDb) =>
        isMariaDb ? CreateMariaDb(Seed("tea")) : new PostgresSpec { Migrations = [SqlMigration.FromSql(Seed("tea"))], Superuser = true };
}
