using Armadillo.Testing.Recordings;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

[Needs("pgbouncer")]
public sealed class PoolerTests(PoolerTests.Pooled bank, TestDatabase database) : IClassFixture<PoolerTests.Pooled>
{
    [Fact]
    public async Task A_leaked_connection_to_PgBouncer_is_found()
    {
        await using var connection = new NpgsqlConnection(database.PooledConnectionString);

        var sent = await database.RecordRequestsAsync(connection.OpenAsync, new() { AllowEmpty = true });

        var failure = Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
        Assert.Contains("not returned 1 of its connections", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_that_PgBouncer_drops_get_a_warning()
    {
        const string Options = ";Options=-c statement_timeout=7s";
        Assert.Equal("7s", await ChosenNamesTests.QueryAsync(database.ConnectionString + Options, "SHOW statement_timeout"));
        Assert.DoesNotContain("has Options", SpecFixture.ReadWarnings(bank.Topology), StringComparison.Ordinal);
        await using var connection = new NpgsqlConnection(database.PooledConnectionString + Options);

        await connection.OpenAsync();

        Assert.Contains("has Options, which PgBouncer ignores", SpecFixture.ReadWarnings(bank.Topology), StringComparison.Ordinal);
    }

    /// <summary>Beside the application of another class, a leak behind the pooler could be that of a worker.</summary>
    [ObserveConnections]
    public sealed class Pooled : PostgresFixture
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };
    }
}
