using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class MariaDbResetTests
{
    [Fact]
    public async Task What_a_job_makes_of_the_rows_of_a_test_is_removed_too()
    {
        await using var tests = await Series.StartAsync(() => new Jobs());
        var address = tests.Fixture.GetServer<MariaDbServer>().ConnectionString;
        await using var application = new MySqlConnection($"{address};Pooling=false");
        await application.OpenAsync();
        await tests.RunAsync(static () => { });

        // It goes on when the reset has failed to get the row, which is the first rollback on this server.
        const string FinishJob = """
            BEGIN NOT ATOMIC
                WHILE (SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'COM_ROLLBACK') = '0' DO
                    DO sleep(0.005);
                END WHILE;
                INSERT INTO results SELECT id FROM jobs;
                COMMIT;
            END
            """;
        Task job = Task.CompletedTask;
        var output = await tests.RunAsync(async () =>
        {
            await MariaDbQuery.RunAsync(address, "INSERT INTO jobs VALUES (1)");
            await MariaDbQuery.RunAsync(application, "BEGIN; SELECT id FROM jobs FOR UPDATE");
            job = MariaDbQuery.RunAsync(application, FinishJob);
        });
        await job;

        Assert.Equal(("", "0"), (output, await MariaDbQuery.RunAsync(address, "SELECT count(*) FROM results")));
    }

    [Fact]
    public Task Full_text_scores_do_not_depend_on_earlier_tests() => FullTextScores.AssertStayAsync(new MariaDbSpec());

    private sealed class Jobs() : SystemFixture(new MariaDbSpec
    {
        Migrations = [SqlMigration.FromSql("CREATE TABLE jobs (id int PRIMARY KEY); CREATE TABLE results (id int PRIMARY KEY)")],
        LoadTimeZones = false,
    });
}
