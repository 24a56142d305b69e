using System.Collections.Concurrent;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>A server with a job that runs transactions between tests, too.</summary>
public sealed class MariaDbWithJob : TopologyFixture<MariaDbSpec>
{
    private const string Schema = """
        CREATE TABLE jobs (id int PRIMARY KEY AUTO_INCREMENT); INSERT INTO jobs VALUES ();
        CREATE TABLE results (id int PRIMARY KEY AUTO_INCREMENT, checked bool);
        CREATE TRIGGER checks BEFORE INSERT ON results FOR EACH ROW SET NEW.checked = true;
        CREATE SEQUENCE blocks INCREMENT BY 10;
        """;

    public ConcurrentDictionary<string, bool> ReservedIds { get; } = new();

    /// <summary>The connection of the job. It is in a transaction when the baseline is captured, so no test is blamed for one.</summary>
    public MySqlConnection Connection { get; } = new();

    /// <summary>The job that the last test has started.</summary>
    public Task Job { get; set; } = Task.CompletedTask;

    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        spec with { Migrations = [SqlMigration.FromSql(Schema)], LoadTimeZones = false };

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Connection.ConnectionString = $"{GetServer<MariaDbServer>().ConnectionString};Pooling=false";
        await Connection.OpenAsync(cancellationToken);
        await MariaDbQuery.RunAsync(Connection, "BEGIN; SELECT count(*) FROM results");
    }
}

public sealed class MariaDbBackgroundJobTests(MariaDbWithJob fixture, MariaDbServer server) : IClassFixture<MariaDbWithJob>
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_job_and_its_block_of_ids_survive_the_reset(int number)
    {
        await fixture.Job;
        Assert.Equal("2", await MariaDbQuery.RunAsync(server.ConnectionString, "INSERT INTO jobs VALUES () RETURNING id"));
        var block = await MariaDbQuery.RunAsync(server.ConnectionString, "SELECT nextval(blocks)");
        Assert.True(fixture.ReservedIds.TryAdd(block!, true), $"Test {number} got the block {block} again.");

        fixture.Job = RunUntilResetAsync(fixture.Connection);
    }

    /// <summary>Locks the tables in the other order than the reset, until the row of the test is gone.</summary>
    private static async Task RunUntilResetAsync(MySqlConnection connection)
    {
        string? jobs;
        do
        {
            await MariaDbQuery.RunAsync(connection, "BEGIN");
            Assert.Equal("True", await MariaDbQuery.RunAsync(connection, "INSERT INTO results () VALUES () RETURNING checked"));
            jobs = await MariaDbQuery.RunAsync(connection, "SELECT count(*) FROM jobs FOR UPDATE");
            await MariaDbQuery.RunAsync(connection, "COMMIT");
            await MariaDbQuery.RunAsync(connection, "DO sleep(0.002)");
        }
        while (jobs == "2");

        Assert.Equal("1", jobs);
    }
}
