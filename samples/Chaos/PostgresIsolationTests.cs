using System.Data;
using Armadillo.Testing.Chaos;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace ChaosRuns;

public sealed class PostgresLists() : PostgresFixture(SqlMigration.FromSql(SqlLists.Schema))
{
    // Random transactions often deadlock, and would then wait for a second.
    protected override PostgresSpec Configure(PostgresSpec spec) =>
        spec with { Settings = new Dictionary<string, string> { ["deadlock_timeout"] = "10ms" } };
}

/// <summary>Compares the anomalies of each isolation level with the table of https://github.com/ept/hermitage.</summary>
public sealed class PostgresIsolationTests(PostgresServer server) : IClassFixture<PostgresLists>
{
    [Theory]
    [InlineData(IsolationLevel.ReadUncommitted, IsolationGuarantee.ReadCommitted, "LostUpdate GSingle G2Item")]
    [InlineData(IsolationLevel.ReadCommitted, IsolationGuarantee.ReadCommitted, "LostUpdate GSingle G2Item")]
    [InlineData(IsolationLevel.RepeatableRead, IsolationGuarantee.SnapshotIsolation, "G2Item")]
    [InlineData(IsolationLevel.Serializable, IsolationGuarantee.Serializable, "")]
    public async Task A_level_has_the_published_anomalies(IsolationLevel level, IsolationGuarantee guarantee, string anomalies)
    {
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        var lists = new SqlLists(
            source,
            "INSERT INTO lists VALUES (@id, @item) ON CONFLICT (id) DO UPDATE SET items = lists.items || @item",
            e => e is PostgresException { SqlState: PostgresErrorCodes.SerializationFailure or PostgresErrorCodes.DeadlockDetected });

        await lists.CompareWithHermitageAsync(server.Topology, level, guarantee, anomalies);
    }
}
