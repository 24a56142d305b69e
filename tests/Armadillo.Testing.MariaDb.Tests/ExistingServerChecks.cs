using System.Diagnostics;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>Uses a server that a test has started as an existing one, and checks with its dump tool that nothing else changes.</summary>
internal sealed class ExistingServerChecks(MariaDbServer host, string dumpTool, string? executable = null)
{
    /// <summary>Also names that resemble those of the kit.</summary>
    public const string ForeignData = """
        CREATE DATABASE theirs; CREATE TABLE theirs.notes (id int PRIMARY KEY AUTO_INCREMENT); INSERT INTO theirs.notes VALUES ();
        CREATE USER them; GRANT SELECT ON theirs.* TO them;
        CREATE DATABASE armadillo_0123456789abcdef0123; CREATE USER armadillo_0123456789abcdef0123;
        """;

    private const string Schema = """
        CREATE TABLE items (id int PRIMARY KEY AUTO_INCREMENT, weight float); INSERT INTO items (weight) VALUES (1.2345678);
        CREATE TABLE log (id int); CREATE VIEW total AS SELECT count(*) AS n FROM items;
        CREATE TRIGGER logged AFTER INSERT ON log FOR EACH ROW DO 0;
        CREATE PROCEDURE nothing() BEGIN DO 0; END; CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 0; DO 0;
        """;

    public MariaDbSpec Spec { get; } = new()
    {
        ExistingServer = host.Instance.Access["url"],
        Executable = executable,
        Image = "never-pulled",
        Migrations = [SqlMigration.FromSql(Schema)],
    };

    public async Task AssertLeavesNoTraceAsync(Func<Task> useAsync)
    {
        var before = await DumpAsync();
        await useAsync();
        Assert.Equal(before, await DumpAsync());
    }

    public async Task AssertWaitsForOpenTransactionAsync()
    {
        await using var guest = new Guest(Spec);
        await guest.StartAsync();
        await using var reader = new MySqlConnection($"{guest.ConnectionString};Pooling=false");
        await using var writer = new MySqlConnection($"{guest.ConnectionString};Pooling=false");
        await Task.WhenAll(reader.OpenAsync(), writer.OpenAsync());
        await MariaDbQuery.RunAsync(reader, "BEGIN; SELECT count(*) FROM items");
        await MariaDbQuery.RunAsync(writer, "BEGIN; DELETE FROM items");

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => guest.WaitUntilIdleAsync(TimeSpan.FromSeconds(3)));

        Assert.Contains("a transaction is open", error.Message, StringComparison.Ordinal);
        await MariaDbQuery.RunAsync(writer, "COMMIT");
        await guest.WaitUntilIdleAsync(TimeSpan.FromMinutes(1));
    }

    public Task AssertResetsAndCopiesAsync(MariaDbSpec spec) => AssertLeavesNoTraceAsync(async () =>
    {
        await using var tests = await Series.StartAsync(() => new Guest(spec));
        var main = tests.Fixture.ConnectionString;
        await using var application = new MySqlConnection($"{main};Pooling=false");
        await application.OpenAsync();
        await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(main, "DELETE FROM theirs.notes"));

        Assert.Equal("", await tests.RunAsync(async () =>
        {
            await MariaDbQuery.RunAsync(application, "DELETE FROM items; INSERT INTO items VALUES (), ()");
            await MariaDbQuery.RunAsync(host.ConnectionString, "UPDATE theirs.notes SET id = -1");
            var copy = await tests.Fixture.CreateDatabaseAsync();
            Assert.Equal("1", await MariaDbQuery.RunWithBothDriversAsync(copy.ConnectionString, "SELECT n FROM total"));
            await (await tests.Fixture.CreateDatabaseAsync()).DisposeAsync();
            await Assert.ThrowsAsync<TestSkippedException>(() => tests.Fixture.Server.Instance.KillAsync());
        }));
        Assert.Equal("1", await MariaDbQuery.RunAsync(application, "SELECT n FROM total"));
        const string UndoTheirChange = "UPDATE theirs.notes SET id = -id; SELECT id FROM theirs.notes";
        Assert.Equal("1", await MariaDbQuery.RunAsync(host.ConnectionString, UndoTheirChange));

        var database = new MySqlConnectionStringBuilder(main).Database.Replace("`", "``", StringComparison.Ordinal);
        Func<Task>[] changes =
        [
            () => MariaDbQuery.RunAsync(application, "BEGIN; DELETE FROM items"),
            () => MariaDbQuery.RunAsync(main, "DROP PROCEDURE nothing"),
            () => MariaDbQuery.RunAsync(main, $"DROP DATABASE `{database}`"),
        ];
        foreach (var change in changes)
        {
            var output = await tests.RunAsync(change);
            Assert.Contains("slow reset", output, StringComparison.Ordinal);
            Assert.DoesNotContain("fresh topology", output, StringComparison.Ordinal);
        }

        const string State = "CALL nothing(); INSERT INTO items VALUES (); SELECT concat(max(id), ' ', max(weight) + 0e0) FROM items";
        Assert.Equal("2 1.2345677614212036", await MariaDbQuery.RunAsync(main, State));
    });

    /// <summary>The server cannot tell a lease whose connection has ended from one whose test host was killed.</summary>
    public Task AssertRemovesOnlyAbandonedAsync() => AssertLeavesNoTraceAsync(async () =>
    {
        var named = Spec with { Database = "shop", User = "clerk" };
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        var starter = services.GetRequiredService<ITopologyStarter>();
        await using var living = await starter.StartAsync(Spec);
        await using var killed = await starter.StartAsync(named);
        await using var second = await starter.StartAsync(named);
        Assert.Equal(("shop", "clerk"), (killed.Instances[0].Access["database"], killed.Instances[0].Access["user"]));
        Assert.Equal(2, second.Instances[0].Plan.Lease!.Notes.Count);
        Assert.Equal("1", await MariaDbQuery.RunAsync(second.Instances[0].Access["connectionString"], "SELECT n FROM total"));
        const string Lease =
            "(SELECT routine_name FROM information_schema.routines WHERE routine_schema = 'shop' AND routine_name LIKE 'arm%')";
        var holder = await MariaDbQuery.RunAsync(host.ConnectionString, $"SELECT is_used_lock({Lease})");
        await MariaDbQuery.RunAsync(host.ConnectionString, $"KILL {holder}; DO get_lock({Lease}, 60); DO release_all_locks()");

        await using var next = await starter.StartAsync(named);
        await killed.StopAsync();

        Assert.Equal("1", await MariaDbQuery.RunAsync(living.Instances[0].Access["connectionString"], "SELECT n FROM total"));
        Assert.Equal("1", await MariaDbQuery.RunAsync(next.Instances[0].Access["connectionString"], "SELECT n FROM total"));
    });

    /// <summary>The migration may name a definer; the global privileges come after it, also for a connection that it has pooled.</summary>
    public Task AssertConfinesSuperuserAsync() => AssertLeavesNoTraceAsync(async () =>
    {
        const string Read = "SELECT id FROM theirs.notes";
        var pooled = SqlMigration.FromCode("pooled", static async (connectionString, token) =>
        {
            await using var connection = new MySqlConnection(connectionString);
            await connection.OpenAsync(token);
            await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(connection, Read));
        });
        var definer = SqlMigration.FromSql("CREATE DEFINER = root@localhost PROCEDURE nothing() DO 0");
        await using var run = await KitTopology.StartAsync(Spec with { Superuser = true, Migrations = [definer, pooled] });

        await using var connection = new MySqlConnection(run.Instance.Access["connectionString"]);
        await connection.OpenAsync();
        Assert.Equal("1", await MariaDbQuery.RunAsync(connection, Read));
    });

    private async Task<string[]> DumpAsync()
    {
        string[] arguments =
        [
            $"--defaults-file={host.Instance.Directories.Root}/client.cnf", "--all-databases", "--routines", "--events", "--compact",
            "--skip-extended-insert", "--hex-blob", "--ignore-table=mysql.innodb_index_stats", "--ignore-table=mysql.innodb_table_stats",
        ];
        using var dump = Process.Start(new ProcessStartInfo(dumpTool, arguments) { RedirectStandardOutput = true })!;
        var lines = (await dump.StandardOutput.ReadToEndAsync()).Split('\n');
        await dump.WaitForExitAsync();
        Assert.Equal(0, dump.ExitCode);

        // MySQL's position in its binary log moves with every write, including those that are undone.
        return [.. lines.Where(line => !line.Contains("GTID_PURGED", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }

    public sealed class Guest(MariaDbSpec guest) : MariaDbFixture
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) => guest;

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.VerifyReset = true);
    }
}
