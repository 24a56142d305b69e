using Armadillo.Testing.Recordings;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

[Needs("pgbouncer")]
public sealed class PoolerTests(TestDatabase database) : IClassFixture<PoolerTests.Pooled>
{
    [Fact]
    public async Task A_leaked_connection_to_PgBouncer_is_found()
    {
        await using var connection = new NpgsqlConnection(database.PooledConnectionString);

        var sent = await database.RecordRequestsAsync(connection.OpenAsync, new() { AllowEmpty = true });

        var failure = Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
        Assert.Contains("not returned 1 of its connections", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Beside the application of another class, a leak behind the pooler could be that of a worker.</summary>
    [ObserveConnections]
    public sealed class Pooled : PostgresFixture
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };
    }
}
