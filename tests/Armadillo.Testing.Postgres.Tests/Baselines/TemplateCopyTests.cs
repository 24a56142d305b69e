using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

[Slow]
[Collection(nameof(NoteServer))]
public sealed class TemplateCopyTests : ServerTestBase
{
    private readonly SharedSeries<NoteServer> _series;

    public TemplateCopyTests(SharedSeries<NoteServer> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _series = series;
    }

    [Fact]
    public async Task A_copy_has_the_unlogged_rows_after_a_slow_reset_a_kill_and_a_restart()
    {
        const string Schema = "CREATE UNLOGGED TABLE cache (id serial PRIMARY KEY); INSERT INTO cache VALUES (DEFAULT), (DEFAULT)";
        await using var tests = await Series.StartAsync(() => new SpecFixture(new PostgresSpec(), Schema));
        Func<Task>[] disturbances =
        [
            () => tests.Fixture.QueryAsync("DROP TABLE cache"),
            () => tests.Fixture.Server.Instance.KillAsync(),
            () => tests.Fixture.Server.Instance.RestartAsync(),
        ];
        foreach (var disturb in disturbances)
        {
            await tests.RunAsync(disturb);
            await tests.RunAsync(async () =>
            {
                var database = await tests.Fixture.CreateDatabaseAsync();
                Assert.Equal(6, await database.ExecuteScalarAsync<long>("INSERT INTO cache DEFAULT VALUES; SELECT sum(id) FROM cache"));
                Assert.False(KitServerExtensions.HasUncopiedData(tests.Fixture.Server.Instance));
            });
        }
    }

    [Fact]
    public async Task A_table_in_the_database_postgres_counts_as_data_that_a_copy_lacks()
    {
        await using var server = await StartAsync(SqlMigration.FromSql(
            "CREATE TABLE orders ();\n\\connect postgres\nCREATE TABLE jobs ();"));

        Assert.True(KitServerExtensions.HasUncopiedData(server.Instance));
    }

    [Fact]
    public async Task A_new_database_gets_other_advice_than_a_new_table()
    {
        var tests = _series.Tests;
        foreach (var (sql, advice) in new[] { ("CREATE DATABASE tenant", "databases or roles"), ("CREATE TABLE t ()", "KeepNewObjects") })
        {
            ServerBaseline? baseline = null;
            await tests.RunAsync(() =>
            {
                baseline = tests.Fixture.Server.FirstBaseline;
                return tests.Fixture.Server.Queue.MainDatabase.ExecuteAsync(sql);
            });

            Assert.Contains(advice, baseline!.AdviceOnLostObjects, StringComparison.Ordinal);
        }
    }
}
