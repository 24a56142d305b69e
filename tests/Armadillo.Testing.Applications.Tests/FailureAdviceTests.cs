using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

public sealed class FailureAdviceTests
{
    [Fact]
    public async Task A_test_that_runs_out_of_connections_is_told_to_dispose_its_factories()
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new());

        var output = await tests.RunFailingAsync(async () =>
        {
            await using var source = NpgsqlDataSource.Create($"{tests.Fixture.ConnectionString};Maximum Pool Size=1000");
            var connections = new List<NpgsqlConnection>();
            try
            {
                while (true)
                {
                    connections.Add(await source.OpenConnectionAsync());
                }
            }
            finally
            {
                connections.ForEach(connection => connection.Dispose());
            }
        });

        Assert.Contains("hint: PostgreSQL has run out of connections. A WebApplicationFactory", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_test_gets_the_advice_on_an_error_that_only_the_log_shows()
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new());

        var output = await tests.RunFailingAsync(async () =>
        {
            var server = tests.Fixture.Server;
            var logged = tests.Fixture.Topology.WaitAsync(Condition.LogLine("permission denied"), server.Instance, TimeSpan.FromMinutes(1));
            await Assert.ThrowsAsync<PostgresException>(() => ShopDatabase.RunAsync(server.ConnectionString, "CREATE EXTENSION dblink"));
            await logged;
            Assert.Fail("status 500");
        });

        Assert.Contains("Set Superuser = true", output, StringComparison.Ordinal);
    }
}
