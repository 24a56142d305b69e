using Armadillo.Testing.Postgres.Data;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class StartAdviceTests : ServerTestBase
{
    [Fact]
    public async Task A_missing_locale_gets_its_remedy()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(new PostgresSpec { Locale = "xx_YY.UTF-8" }));

        Assert.Matches("(?s)invalid locale name.*locale-gen", failure.Message);
    }

    [Fact]
    public void The_error_of_the_server_precedes_the_cleanup_of_initdb()
    {
        const string Cause = "FATAL:  could not resize shared memory segment\ninitdb: removing contents of data directory";

        Assert.Equal(Cause, InitializationErrors.Describe($"creating subdirectories ... ok\nrunning bootstrap script ... {Cause}", "C"));
    }

    [Fact]
    public void Both_ways_to_put_pg_cron_into_the_template_get_advice()
    {
        var settings = new Dictionary<string, string> { ["cron.database_name"] = "template_tests" };
        var spec = new PostgresSpec { Settings = settings };

        Assert.Matches("pg_cron.*application starts", Assert.Throws<SpecException>(spec.ToTopologySpec).Message);
        Assert.Matches("pg_cron.*application starts", NamedDatabases.FindHint("ERROR:  can only create extension in database postgres"));
    }
}
