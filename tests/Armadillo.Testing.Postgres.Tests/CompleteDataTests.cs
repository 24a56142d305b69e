using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>What lies outside the copy that a test gets.</summary>
public sealed class CompleteDataTests
{
    private const string Schema = "CREATE TABLE notes (text text)";
    private const string Add = "INSERT INTO notes VALUES ('new'); SELECT count(*) FROM notes";

    [Fact]
    public async Task A_TestDatabase_has_what_OnStartedAsync_has_written_and_a_data_source_of_its_own()
    {
        await using var tests = new TestSeries<Seeded>(() => new());

        for (var round = 0; round < 2; round++)
        {
            Assert.Empty(await tests.TryRunAsync<TestDatabase>(async own =>
            {
                await using var source = own.DataSource;
                Assert.Equal(2L, await own.ExecuteScalarAsync<long>(Add));
            }));
        }
    }

    [Fact]
    public async Task A_second_database_of_the_migrations_is_reset_for_a_TestDatabase()
    {
        await using var tests = new TestSeries<WithAudit>(() => new());

        for (var round = 0; round < 2; round++)
        {
            Assert.Empty(await tests.TryRunAsync<TestDatabase>(async own =>
                Assert.Equal(1L, await RunAsync($"{own.ConnectionString};Database=audit;Pooling=false", $"{Schema}; {Add}"))));
        }
    }

    [Fact]
    public async Task A_parallel_test_may_read_the_main_database_but_fails_if_it_writes_there()
    {
        await using var tests = new TestSeries<Notes>(() => new());

        var problems = await tests.TryRunAsync<TestDatabase>(_ => RunAsync(tests.Fixture.ConnectionString, Add));

        Assert.Matches(@"changed notes in the main database.*\[ExclusiveAccess\]", Assert.Single(problems).Message);
        var kept = "";
        Assert.Empty(await tests.TryRunAsync<TestDatabase>(async own =>
        {
            kept = tests.Fixture.ConnectionString;
            Assert.Equal(0L, await RunAsync(kept, "SELECT count(*) FROM notes"));
            await RunAsync(own.ConnectionString, Add);
        }));

        problems = await tests.TryRunAsync<TestDatabase>(_ => RunAsync(kept, Add));
        Assert.Contains("has run 'INSERT INTO notes", Assert.Single(problems).Message, StringComparison.Ordinal);
        problems = await tests.TryRunAsync<TestDatabase>(_ => RunAsync(tests.Fixture.ConnectionString, "CREATE INDEX ON notes (text)"));
        Assert.Contains("has run 'CREATE INDEX", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    private static async Task<object?> RunAsync(string connectionString, string sql)
    {
        await using var source = NpgsqlDataSource.Create(connectionString);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    private sealed class Notes() : PostgresFixture(SqlMigration.FromSql(Schema));

    private sealed class Seeded() : PostgresFixture(SqlMigration.FromSql(Schema))
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => RunAsync(ConnectionString, Add);
    }

    private sealed class WithAudit() : PostgresFixture(SqlMigration.FromSql("CREATE DATABASE audit"))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Superuser = true };
    }
}
