using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

[Slow]
public sealed class TerminatedSessionTests
{
    private const string Schema = "CREATE TABLE users (id serial)";
    private const string Insert = "INSERT INTO users DEFAULT VALUES RETURNING id";
    private const string Count = "SELECT count(*) FROM users";

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public TerminatedSessionTests() => ResourceOwner.ForSetUp().Enter();

    [Fact]
    public async Task Other_connections_survive_and_no_pool_keeps_a_dead_one()
    {
        // This includes the sessions of the library.
        const string TerminateOthers = """
            SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
            """;
        await using var tests = await Series.StartAsync(() => new Club());
        var server = tests.Fixture.GetServer<PostgresServer>();
        await tests.RunAsync(static () => { });
        await using var writer = new NpgsqlConnection(server.Instance.Access["connectionString"]);
        await writer.OpenAsync();
        foreach (var instance in new[] { server.Replicas[0].Instance, server.Instance })
        {
            await using var pool = NpgsqlDataSource.Create(instance.Access["connectionString"]);
            await using var kept = await pool.OpenConnectionAsync();
            await using var pooled = pool.CreateCommand(Count);

            Assert.Equal("", await tests.RunAsync(async () =>
            {
                await SeededTables.RunAsync(writer, Insert);
                await pooled.ExecuteScalarAsync();
                await SeededTables.RunAsync(kept, TerminateOthers);
            }));

            Assert.Equal("0", await SeededTables.RunAsync(kept, Count));
            Assert.Equal(0L, await pooled.ExecuteScalarAsync());
        }
    }

    private sealed class Club() : SystemFixture(
        new PostgresSpec { Name = "db", Replicas = 1, Superuser = true, Migrations = [SqlMigration.FromSql(Schema)] });
}
