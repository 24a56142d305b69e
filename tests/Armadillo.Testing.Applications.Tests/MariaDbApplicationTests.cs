using System.Globalization;
using Armadillo.Testing.MariaDb;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using static Armadillo.Testing.Applications.Tests.BackgroundLoop;

namespace Armadillo.Testing.Applications.Tests;

public sealed class MariaDbApplicationTests
{
    private const string Schema = """
        CREATE TABLE jobs (id int PRIMARY KEY, done bool); INSERT INTO jobs SELECT seq, false FROM seq_0_to_149;
        CREATE TABLE leases (renewed datetime(6)); INSERT INTO leases VALUES (now(6));
        CREATE TABLE log (id int);
        CREATE SEQUENCE numbers; CREATE TABLE qrtz_triggers (id int DEFAULT nextval(numbers));
        """;

    [Fact]
    public async Task Excluded_tables_stay_and_new_ones_are_emptied_until_the_slow_path_removes_them()
    {
        const string Create = "CREATE TABLE late (id int PRIMARY KEY AUTO_INCREMENT); INSERT INTO late VALUES (), ()";
        await using var system = await TestSystem.CreateAsync(
            ShopDatabase.CreateMariaDb(Schema) with { ExcludeFromReset = ["QRTZ_*"], KeepNewObjects = true }, verifyReset: true);
        await system.CaptureBaselineAsync();

        await RunAsync(system, $"INSERT INTO qrtz_triggers VALUES (); DELETE FROM jobs; {Create}");
        await system.ResetAsync();

        Assert.Equal("150", await RunAsync(system, "SELECT count(*) FROM jobs"));
        Assert.Equal("1", await RunAsync(system, "INSERT INTO late VALUES () RETURNING id"));
        Assert.Equal("1,2", await RunAsync(system, "INSERT INTO qrtz_triggers VALUES (); SELECT group_concat(id) FROM qrtz_triggers"));

        await RunAsync(system, "DROP TABLE log; CREATE PROCEDURE nothing() DO 0");
        await system.ResetAsync();
        await RunAsync(system, Create);
        await system.ResetAsync();

        Assert.Equal("0", await RunAsync(system, "SELECT count(*) FROM late"));
    }

    [Fact]
    public async Task A_running_application_keeps_the_state_of_its_Quartz_triggers_and_loses_those_of_the_test()
    {
        const string Triggers = """
            CREATE TABLE QRTZ_CRON_TRIGGERS (sched_name text, trigger_group text, trigger_name text);
            CREATE TABLE QRTZ_TRIGGERS (sched_name text, trigger_group text, trigger_name text, state text);
            INSERT INTO QRTZ_TRIGGERS VALUES ('main', 'group', 'nightly', 'ACQUIRED');
            """;
        await using var system = await TestSystem.CreateAsync(ShopDatabase.CreateMariaDb(Triggers), verifyReset: true);
        using var host = await system.StartApplicationAsync();

        await RunAsync(system, "UPDATE QRTZ_TRIGGERS SET state = 'WAITING'; INSERT INTO QRTZ_TRIGGERS VALUES ('main', 'group', 'new', '')");
        await system.ResetAsync();
        await system.ResetAsync();

        Assert.Equal("nightly WAITING", await RunAsync(system, "SELECT group_concat(trigger_name, ' ', state) FROM QRTZ_TRIGGERS"));
    }

    [Fact]
    public async Task A_wait_outlasts_a_backlog_but_not_a_heartbeat_and_names_an_open_transaction()
    {
        await using var system = new PatientMariaDb();
        await system.StartAsync();
        await using var connection = await OpenAsync(system);
        await using var heartbeat = new BackgroundLoop(_ => RunAsync(system, "UPDATE leases SET renewed = now(6); DELETE FROM log"));
        await system.CaptureBaselineAsync();
        await using var worker = new BackgroundLoop(id => RunAsync(system, $"UPDATE jobs SET done = true WHERE id = {id}"), JobSteps);

        await system.WaitUntilIdleAsync(TimeSpan.FromMinutes(1));

        Assert.Equal("0", await RunAsync(system, $"SELECT count(*) FROM jobs WHERE id < {JobSteps} AND NOT done"));

        await using var update = new MySqlCommand("BEGIN; UPDATE jobs SET done = false", connection);
        await update.ExecuteNonQueryAsync();

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.FromSeconds(3)));

        Assert.Contains("mariadb: a transaction is open in database app", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_election_on_an_excluded_table_does_not_block_the_wait()
    {
        await using var system = await TestSystem.CreateAsync(ShopDatabase.CreateMariaDb(Schema) with { ExcludeFromReset = ["leases"] });
        await using var leader = await OpenAsync(system);
        await using var election = new MySqlCommand("BEGIN; SELECT * FROM leases FOR UPDATE", leader);
        await election.ExecuteNonQueryAsync();
        var standby = RunAsync(system, "SELECT * FROM leases FOR UPDATE");

        await system.WaitUntilIdleAsync(TimeSpan.FromMinutes(1));

        Assert.False(standby.IsCompleted);
        await leader.CloseAsync();
        await standby;
    }

    private static async Task<MySqlConnection> OpenAsync(SystemFixture system)
    {
        var connection = new MySqlConnection($"{system["mariadb"].Access["connectionString"]};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    private static async Task<string?> RunAsync(SystemFixture system, string sql)
    {
        await using var connection = await OpenAsync(system);
        await using var command = new MySqlCommand(sql, connection);
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
    }

    private sealed class PatientMariaDb() : SystemFixture(ShopDatabase.CreateMariaDb(Schema))
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.QuietPeriod = BackgroundLoop.QuietPeriod);
    }
}
