using System.Data;
using Armadillo.Testing.Chaos;
using MySqlConnector;

namespace ChaosRuns;

public sealed class MariaDbLists() : MariaDbFixture(SqlMigration.FromSql(SqlLists.Schema))
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { LoadTimeZones = false };
}

/// <summary>Compares the anomalies of each isolation level with the rows for InnoDB in https://github.com/ept/hermitage.</summary>
public sealed class MariaDbIsolationTests(MariaDbLists database) : IClassFixture<MariaDbLists>
{
    [Theory]
    [InlineData(IsolationLevel.ReadUncommitted, IsolationGuarantee.ReadUncommitted, "G1a G1b G1c LostUpdate GSingle G2Item")]
    [InlineData(IsolationLevel.ReadCommitted, IsolationGuarantee.ReadCommitted, "LostUpdate GSingle G2Item")]
    [InlineData(IsolationLevel.RepeatableRead, IsolationGuarantee.ReadCommitted, "LostUpdate GSingle G2Item")]
    [InlineData(IsolationLevel.Serializable, IsolationGuarantee.Serializable, "")]
    public async Task A_level_has_the_published_anomalies(IsolationLevel level, IsolationGuarantee guarantee, string anomalies)
    {
        await using var source = new MySqlDataSource(database.ConnectionString);
        var lists = new SqlLists(
            source,
            "INSERT INTO lists VALUES (@id, @item) ON DUPLICATE KEY UPDATE items = CONCAT(items, @item)",
            e => e is MySqlException { ErrorCode: MySqlErrorCode.LockDeadlock });

        await lists.CompareWithHermitageAsync(database.Topology, level, guarantee, anomalies);
    }
}
