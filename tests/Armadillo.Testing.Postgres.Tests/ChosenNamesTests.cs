using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class ChosenNamesTests : ServerTestBase
{
    private const string Identity = "SELECT concat_ws('|', current_database(), current_user, current_setting('is_superuser'))";

    [Theory]
    [MatrixData("shop", "Clerk", "on purpose: s3cret", false)]
    [InlineData("postgres", "postgres", "postgres-s3cret", true)]
    [InlineData("my \"d'b\" $$; \\ł", "o'\"ne $$; \\ł", "p'a\"s;s $$ \\ wörd", false)]
    public async Task The_names_reach_every_client(string database, string user, string password, bool isSuperuser)
    {
        var spec = new PostgresSpec
        {
            Database = database,
            User = user,
            Password = password,
            PgBouncer = true,
            Replicas = 1,
            CacheMigrations = false,
            Settings = new Dictionary<string, string> { ["log_statement"] = "all" },
            Migrations = [SqlMigration.FromSql("CREATE TABLE notes (text text); CREATE ROLE reader; GRANT SELECT ON notes TO reader")],
        };
        var expected = $"{database}|{user}|{(isSuperuser ? "on" : "off")}";
        await using var tests = new TestSeries<VerifiedFixture>(() => new VerifiedFixture { InitialSpec = spec });
        await tests.RunAsync(async () =>
        {
            var server = tests.Fixture.Server;
            Assert.Equal(password, new NpgsqlConnectionStringBuilder(tests.Fixture.ConnectionString).Password);
            Assert.Equal(expected, await QueryAsync(tests.Fixture.ConnectionString, Identity));
            Assert.Equal(expected, await QueryAsync(server.PgBouncer!.Access["connectionString"], Identity));
            Assert.Equal(expected, await QueryAsync(server.Replicas[0].ConnectionString, Identity));
            var psql = await CommandRunner.RunAsync("psql", ["-XAtc", Identity, server.Instance.Access["url"]], default);
            Assert.Equal((0, expected), psql);

            await using var copy = await server.CreateDatabaseAsync();
            Assert.Equal(0, await copy.ExecuteScalarAsync<long>("SET ROLE reader; SELECT count(*) FROM notes"));
            await QueryAsync(tests.Fixture.ConnectionString, "INSERT INTO notes VALUES ('left')");
        });

        Assert.Equal(0L, await QueryAsync(tests.Fixture.ConnectionString, "SELECT count(*) FROM notes"));
        var log = await File.ReadAllTextAsync(tests.Fixture.Server.Instance.Log.StandardErrorPath);
        Assert.DoesNotContain(password[^6..], log, StringComparison.Ordinal);
        Assert.DoesNotContain(password, spec.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cached_data_serves_other_names_and_rights()
    {
        var spec = await CreateCachedSpecAsync(SqlMigration.FromSql("CREATE TABLE runs AS SELECT 1"));
        await using (var chosen = await StartAsync(spec with { Database = "shop", Password = "first-password", Superuser = true }))
        {
            Assert.Equal("shop|tester|on", await QueryAsync(chosen.ConnectionString, Identity));
        }

        await using var plain = await StartAsync(spec);

        Assert.Equal("test_1|tester|off", await QueryAsync(plain.ConnectionString, Identity));
        Assert.DoesNotContain("first-password", plain.ConnectionString, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("template1", null, "Database is 'template1'")]
    [InlineData("test_2", null, "Database is 'test_2'")]
    [InlineData(null, "pg_monitor", "User is 'pg_monitor'")]
    [InlineData("", null, "Database must have 1 to 63 bytes")]
    [InlineData(null, "ääääääääääääääääääääääääääääääää", "User must have 1 to 63 bytes")]
    public void A_name_that_cannot_work_is_refused(string? database, string? user, string expected) => Assert.Contains(
        expected,
        Assert.Throws<SpecException>(new PostgresSpec { Database = database, User = user }.ToTopologySpec).Message,
        StringComparison.Ordinal);

    [Fact]
    public void The_executable_chooses_the_installation()
    {
        var installed = PostgresInstallation.Find(version: null, programDirectory: null);

        Assert.Equal(installed, new PostgresSpec { Executable = installed.ServerPath }.FindInstallation());
        var missing = new PostgresSpec { Executable = Path.Combine(Root, "postgres") };
        var failure = Assert.Throws<SpecException>(missing.ToTopologySpec);
        Assert.Contains($"'{Root}' has no programs", failure.Message, StringComparison.Ordinal);
    }

    internal static async Task<object?> QueryAsync(string connectionString, string sql)
    {
        // Loading the types of the database would cost more than most queries.
        await using var dataSource = new NpgsqlDataSourceBuilder(connectionString)
            .ConfigureTypeLoading(static types => types.EnableTypeLoading(false)).Build();
        await using var command = dataSource.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}

/// <summary>Compares the server with the output of its dump tool after each reset.</summary>
internal sealed class VerifiedFixture : PostgresFixture
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.VerifyReset = true);
}
