using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Servers without a fixture.</summary>
public sealed class PostgresServerTests : ServerTestBase
{
    [Fact]
    public async Task A_migration_that_does_not_commit_is_an_error()
    {
        NpgsqlConnection? connection = null;
        var migration = SqlMigration.FromCode("forgetful", async (connectionString, token) =>
        {
            connection = new NpgsqlConnection(connectionString);
            await connection.OpenAsync(token);
            await using var command = new NpgsqlCommand("BEGIN; CREATE TABLE t (id integer)", connection);
            await command.ExecuteNonQueryAsync(token);
        });

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(migration));

        Assert.Contains("A migration has returned before its work was done or committed (idle in transaction: CREATE TABLE t (id integer))", failure.Message, StringComparison.Ordinal);
        GC.KeepAlive(connection);
    }

    [Fact]
    public async Task A_failed_migration_is_reported_with_its_line_and_error()
    {
        var migration = SqlMigration.FromSql("CREATE TABLE t (id integer);\nCREATE TABEL u (id integer);");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(migration));

        Assert.Contains("Migration 'SQL' failed: ", failure.Message, StringComparison.Ordinal);
        Assert.Contains("line 2: ERROR:  syntax error at or near \"TABEL\"", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_migration_in_code_is_reported_with_its_error()
    {
        var migration = SqlMigration.FromCode("prices", (connectionString, _) => QueryAsync(connectionString, "SELECT price FROM nothing"));

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(migration));

        Assert.Contains("Migration 'prices' failed: relation \"nothing\" does not exist (SQLSTATE 42P01)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_survives_a_kill_and_new_databases_work_afterwards()
    {
        await using var server = await StartAsync(SqlMigration.FromSql("CREATE TABLE t (id integer)"));
        await using var database = await server.CreateDatabaseAsync();
        await database.ExecuteAsync("INSERT INTO t VALUES (42)");

        await server.Instance.KillAsync();
        await server.Instance.RestartAsync();

        Assert.Equal(42, await database.ExecuteScalarAsync<int>("SELECT id FROM t"));
        for (var count = 0; count < 4; count++)
        {
            await using var next = await server.CreateDatabaseAsync();
            Assert.Equal(0, await next.ExecuteScalarAsync<long>("SELECT count(*) FROM t"));
        }

        Assert.Empty(server.Topology.CrashReports.All);
    }

    [Fact]
    public async Task CreateDatabaseAsync_reports_why_a_database_cannot_be_created()
    {
        await using var server = await StartAsync();
        await using (var source = NpgsqlDataSource.Create(server.SuperuserConnectionString))
        {
            await using var command = source.CreateCommand("ALTER DATABASE template_tests RENAME TO gone");
            await command.ExecuteNonQueryAsync();
        }

        var taken = new List<TestDatabase>();
        var failure = await Assert.ThrowsAsync<PostgresException>(async () =>
        {
            while (taken.Count < 100)
            {
                taken.Add(await server.CreateDatabaseAsync());
            }
        });

        Assert.Contains("template_tests", failure.MessageText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Spec_problems_are_reported_together_and_say_what_to_do()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new PostgresSpec
        {
            Version = 9,
            Extensions = ["a\"b"],
            Settings = new Dictionary<string, string> { ["port"] = "5432" },
            Migrations = [SqlMigration.FromFile("no-such.sql")],
        }));

        Assert.Equal(4, failure.Problems.Count);
        Assert.Contains("Version is 9; it must be 15 or later.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("CopyToOutputDirectory", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_version_that_is_not_installed_is_an_error_that_lists_the_installed_ones()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(new PostgresSpec { Version = 99 }));

        Assert.Contains("PostgreSQL 99 is not installed. There is: ", failure.Message, StringComparison.Ordinal);
    }
}
