using Armadillo.Testing.Conformance;
using Xunit.Abstractions;

namespace Armadillo.Testing.MariaDb.Tests;

[Slow]
public sealed class OldestMySqlTests(ITestOutputHelper output)
{
    [Fact]
    [Needs("oldest-mysql")]
    [MatrixOnly(nameof(MySqlResetTests))]
    public async Task The_oldest_server_version_is_reset()
    {
        var suite = new ResetConformance<MariaDbServer>
        {
            Changes =
            [
                new("a test database", ReadCopyAsync) { MayLeaveNoTrace = true },
                Change("DELETE FROM customers; DELETE FROM types; INSERT INTO unused VALUES ()") with { IsFast = true },
                Change("DROP FUNCTION answer"),
            ],
            Rounds = 0,
            Log = output.WriteLine,
        };

        Assert.Equal(0, (await suite.RunAsync<OldestMySql>()).FreshTopologies);
    }

    private static StateChange<MariaDbServer> Change(string sql) =>
        new(sql, (server, _, _) => MariaDbQuery.RunAsync(server.ConnectionString, sql));

    private static async Task ReadCopyAsync(MariaDbServer server, Random random, CancellationToken cancellationToken)
    {
        await using var copy = await server.CreateDatabaseAsync(cancellationToken);
        Assert.Equal("2", await MariaDbQuery.RunAsync(copy.ConnectionString, "SELECT count(*) FROM names"));
    }

    private sealed class OldestMySql : DumpedMySql
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) =>
            base.Configure(spec) with { Executable = Prerequisites.OldestMySqlServer };
    }
}
