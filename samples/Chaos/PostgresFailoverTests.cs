using Armadillo.Testing.Chaos;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace ChaosRuns;

[AllowLinkFaults]
public sealed class ReplicatedPostgres() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE sets (name text, item text)"))
{
    protected override PostgresSpec Configure(PostgresSpec spec) =>
        spec with { Replicas = 2, Settings = new Dictionary<string, string> { ["synchronous_standby_names"] = "*" } };
}

public sealed class PostgresFailoverTests(PostgresServer server, ITestOutputHelper output) : IClassFixture<ReplicatedPostgres>
{
    private static readonly ChaosOptions _options = ShortRun.Options with
    {
        FaultDuration = TimeSpan.FromMilliseconds(500),
        QuietDuration = TimeSpan.FromMilliseconds(200),
        OperationInterval = TimeSpan.FromMilliseconds(20),
    };

    [Fact]
    public async Task Synchronous_commits_survive_repeated_failovers()
    {
        var report = await RunAsync("on", Nemesis.Failover(server.FailOverAsync), CreatePartitioningFailover());

        output.WriteLine(report.ToString());
        Assert.Equal([true, true], report.Faults.Select(fault => fault.TookEffect));
        Assert.Same(server.Instance, await server.Topology.WaitForLeaderAsync());
    }

    [Fact]
    public async Task Commits_that_wait_for_no_replica_are_lost()
    {
        var report = await ShortRun.FindViolationAsync(() => RunAsync("local", CreatePartitioningFailover()), output);

        Assert.StartsWith("The set has lost", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_promoted_replica_leads_and_what_it_commits_is_kept_when_the_failover_ends()
    {
        await using var database = await server.CreateDatabaseAsync();
        await using (await server.FailOverAsync())
        {
            var leader = await server.Topology.WaitForNewLeaderAsync(server.Instance);
            var promoted = database.Replicas[server.Replicas.Select(replica => replica.Instance).ToList().IndexOf(leader)];
            await promoted.ExecuteAsync("INSERT INTO sets VALUES ('drinks', 'tea')");
            await Assert.ThrowsAsync<InvalidOperationException>(() => server.FailOverAsync());
        }

        await server.WaitForReplicasAsync();
        foreach (var copy in database.Replicas.Append(database))
        {
            Assert.Equal("tea", await copy.ExecuteScalarAsync<string>("SELECT item FROM sets"));
        }
    }

    private Nemesis CreatePartitioningFailover() => Nemesis.Failover(server.FailOverAsync, partitionFor: TimeSpan.FromMilliseconds(500));

    private async Task<ChaosReport> RunAsync(string synchronousCommit, params Nemesis[] nemeses)
    {
        await using var database = await server.CreateDatabaseAsync();
        await using var source = NpgsqlDataSource.Create($"{database.MultiHostConnectionString};Target Session Attributes=primary;"
            + $"Host Recheck Seconds=0;Options=-c synchronous_commit={synchronousCommit}");
        var workload = Workload.Set(AddAsync, [database, .. database.Replicas], ReadAsync);
        return await Chaos.On(server.Topology).With(nemeses).Run(workload, clients: 3).CheckAsync(TimeSpan.FromMilliseconds(1), _options);

        async Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            await using var command = source.CreateCommand("INSERT INTO sets VALUES ($1, $2)");
            command.Parameters.AddRange(new NpgsqlParameter[] { new() { Value = set }, new() { Value = value } });
            await command.ExecuteNonQueryAsync(token);
        }

        static async Task<IEnumerable<string>> ReadAsync(PostgresDatabase copy, string set, CancellationToken token) =>
            await copy.ExecuteScalarAsync<string[]>("SELECT array_agg(item) FROM sets WHERE name = $1", [set], token) ?? [];
    }
}
