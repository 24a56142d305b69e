using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Migrations;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

/// <summary>A single server on which each test migrates a database of its own.</summary>
public sealed class MigrationServer : IAsyncLifetime
{
    private readonly Lab _lab = new();
    private ArangoSingleServer _single = null!;

    public async Task InitializeAsync() => _single = await _lab.Starter.StartAsync(Lab.SingleServer);

    public async Task DisposeAsync()
    {
        await _single.DisposeAsync();
        await _lab.DisposeAsync();
    }

    internal Task<Migrated> MigrateAsync(params ArangoMigration[] migrations) => Migrated.CreateAsync(_single, migrations);

    /// <returns>The message of a migration that must fail.</returns>
    internal async Task<string> FailAsync(params ArangoMigration[] migrations) =>
        (await Assert.ThrowsAsync<MigrationException>(() => MigrateAsync(migrations))).Message;
}

/// <summary>A migrated database, and what its migrations have reported.</summary>
internal sealed record Migrated(TestDatabase Database, IReadOnlyCollection<Remark> Remarks)
{
    public IEnumerable<string> Warnings => Remarks.Where(remark => remark.IsWarning).Select(remark => remark.Text);

    public static async Task<Migrated> CreateAsync(ArangoTopology topology, params ArangoMigration[] migrations)
    {
        var remarks = new ConcurrentQueue<Remark>();
        var database = await TestDatabaseFactory.CreateAsync(topology, CancellationToken.None);
        var target = new MigrationTarget(database)
        {
            IsCluster = topology is ArangoCluster,
            DbServerCount = (topology as ArangoCluster)?.DbServers.Count,
            IsEmulator = Lab.TestedArangod.IsEmulator,
            Report = remarks.Enqueue,
        };
        await target.MigrateAsync(migrations, CancellationToken.None);
        return new Migrated(database, remarks);
    }

    /// <summary>Returns the result of a query as JSON.</summary>
    public async Task<string> QueryAsync(string query) => (await Database.QueryAsync(query)).ToJsonString();

    public Task<JsonNode> GetAsync(string route) => Database.Requests.SendOrThrowAsync(HttpMethod.Get, route, null, CancellationToken.None);
}
