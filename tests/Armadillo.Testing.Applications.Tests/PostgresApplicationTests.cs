using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

public sealed class PostgresApplicationTests
{
    [Fact]
    public async Task Excluded_tables_keep_their_rows_with_their_sequences_and_partitions()
    {
        await using var system = await TestSystem.CreateAsync(
            new PostgresSpec { ExcludeFromReset = ["QRTZ_*", "jobs.*", "counter"] }, verifyReset: true);
        await RunAsync(system, """
            CREATE TABLE orders (id serial); CREATE TABLE qrtz_locks (id serial); CREATE SEQUENCE counter; CREATE SCHEMA jobs;
            CREATE TABLE jobs.log (id int) PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF jobs.log DEFAULT
            """);
        await system.CaptureBaselineAsync();
        const string Insert = """
            INSERT INTO orders DEFAULT VALUES; INSERT INTO qrtz_locks DEFAULT VALUES; INSERT INTO jobs.log SELECT nextval('counter')
            """;

        await RunAsync(system, Insert);
        await system.ResetAsync();
        await RunAsync(system, Insert);

        Assert.Equal("{1} {1,2} {1,2}", await RunAsync(system, """
            SELECT concat_ws(' ', ARRAY(SELECT id FROM orders), ARRAY(SELECT id FROM qrtz_locks), ARRAY(SELECT id FROM jobs.log))
            """));
    }

    [Fact]
    public async Task New_tables_are_emptied_and_kept_on_request_but_not_what_changes_a_table_of_the_baseline()
    {
        await using var system = await TestSystem.CreateAsync(new PostgresSpec { KeepNewObjects = true }, verifyReset: true);
        await RunAsync(system, """
            CREATE TABLE orders (id int); INSERT INTO orders VALUES (7);
            CREATE TABLE sales (id int PRIMARY KEY, total int) PARTITION BY LIST (id);
            CREATE FUNCTION boom() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'disk full'; END $$
            """);
        await system.CaptureBaselineAsync();
        var process = system.Topology.Instances[0].ProcessId;

        await RunAsync(system, "CREATE TABLE late (id serial PRIMARY KEY); INSERT INTO late DEFAULT VALUES; DELETE FROM orders");
        await system.ResetAsync();

        Assert.Equal(process, system.Topology.Instances[0].ProcessId);
        Assert.Equal(1, await RunAsync(system, "INSERT INTO late DEFAULT VALUES RETURNING id"));
        Assert.Equal(7, await RunAsync(system, "SELECT id FROM orders"));

        await RunAsync(system, "ALTER TABLE orders ADD note text");
        await system.ResetAsync();

        Assert.NotEqual(process, system.Topology.Instances[0].ProcessId);
        Assert.Equal(false, await RunAsync(system, "SELECT to_regclass('late') IS NOT NULL"));

        system.StopVerifying();
        (string Change, string Catalog)[] changes =
        [
            ("CREATE TRIGGER added BEFORE INSERT ON sales EXECUTE FUNCTION boom()", "pg_trigger WHERE tgname"),
            ("CREATE RULE added AS ON INSERT TO sales DO INSTEAD NOTHING", "pg_rewrite WHERE rulename"),
            ("CREATE POLICY added ON sales USING (false)", "pg_policy WHERE polname"),
            ("CREATE INDEX added ON sales (total)", "pg_class WHERE relname"),
        ];
        foreach (var (change, catalog) in changes)
        {
            await RunAsync(system, change);
            await system.ResetAsync();

            Assert.Equal(0L, await RunAsync(system, $"SELECT count(*) FROM {catalog} = 'added'"));
        }

        await RunAsync(system, "CREATE TABLE part PARTITION OF sales FOR VALUES IN (1); CREATE TABLE lines (id int REFERENCES sales)");
        await system.ResetAsync();

        Assert.Equal(2L, await RunAsync(system, "SELECT count(*) FROM pg_class WHERE relname IN ('part', 'lines')"));
    }

    [Fact]
    public async Task A_running_application_keeps_what_Quartz_and_Marten_remember_and_loses_the_jobs_of_the_test()
    {
        await using var system = await TestSystem.CreateAsync(new PostgresSpec(), verifyReset: true);
        await RunAsync(system, """
            CREATE TABLE qrtz_triggers (sched_name text, trigger_group text, trigger_name text, state text);
            CREATE TABLE qrtz_paused_trigger_grps (sched_name text, trigger_group text);
            INSERT INTO qrtz_triggers VALUES ('main', 'Ann''s', 'nightly', 'ACQUIRED'); CREATE SEQUENCE mt_events_sequence
            """);
        using var host = await system.StartApplicationAsync();

        await RunAsync(system, """
            UPDATE qrtz_triggers SET state = 'WAITING'; INSERT INTO qrtz_triggers VALUES ('main', 'Ann''s', 'of the test', 'WAITING');
            INSERT INTO qrtz_paused_trigger_grps VALUES ('main', 'all');
            CREATE TABLE mt_doc_order AS SELECT nextval('mt_events_sequence')
            """);
        await system.ResetAsync();

        Assert.Equal("nightly WAITING 0 0 2", await RunAsync(system, """
            SELECT concat_ws(' ', string_agg(trigger_name || ' ' || state, ', '), (SELECT count(*) FROM mt_doc_order),
                (SELECT count(*) FROM qrtz_paused_trigger_grps), nextval('mt_events_sequence'))
            FROM qrtz_triggers
            """));
    }

    [Fact]
    public async Task The_output_names_the_line_that_an_application_needs()
    {
        await using var system = await TestSystem.CreateAsync(new PostgresSpec { ExcludeFromReset = ["typo", "*_seq"] });
        using var host = await system.StartApplicationAsync();

        await RunAsync(system, "CREATE TABLE late (id int)");
        await system.ResetAsync();

        var notes = string.Join('\n', system.Topology.Events.Events);
        Assert.Contains("ExcludeFromReset has 'typo', which nothing in the baseline matches", notes, StringComparison.Ordinal);
        Assert.Matches("Shop runs in the test process, and has lost .* set KeepNewObjects = true", notes);
    }

    [Fact]
    public async Task A_forgotten_transaction_on_a_connection_of_the_applications_pool_is_rolled_back()
    {
        await using var system = await TestSystem.CreateAsync(new PostgresSpec());
        await using var pool = NpgsqlDataSource.Create(system.ConnectionString);
        await pool.CreateCommand("CREATE TABLE users (name text PRIMARY KEY)").ExecuteNonQueryAsync();
        using var host = await system.StartApplicationAsync();
        var forgotten = await pool.OpenConnectionAsync();
        await forgotten.BeginTransactionAsync();
        await using var insert = new NpgsqlCommand("INSERT INTO users VALUES ('ann')", forgotten);
        await insert.ExecuteNonQueryAsync();

        await system.ResetAsync();

        Assert.Equal("ann", await RunAsync(system, "SET lock_timeout = '5s'; INSERT INTO users VALUES ('ann') RETURNING name"));
    }

    [Fact]
    public async Task A_restarted_hosted_service_forgets_its_position()
    {
        await using var postgres = await TestSystem.CreateAsync(new PostgresSpec());
        await RunAsync(postgres, "CREATE TABLE events (id serial)");
        var seen = new SeenEvents(postgres.ConnectionString);
        using var host = await postgres.StartApplicationAsync(services =>
        {
            services.AddSingleton(seen).AddHostedService<EventPoller>();
            #region docs/servers/applications.md
            services.RestartHostedService<EventPoller>(postgres);
            #endregion
        });

        for (var round = 1; round <= 2; round++)
        {
            await RunAsync(postgres, "INSERT INTO events DEFAULT VALUES");
            await postgres.Topology.WaitForAsync("the event is seen", _ => Task.FromResult(seen.Count), count => count == round);
            await postgres.ResetAsync();
        }

        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_hosted_service_that_is_not_registered_cannot_be_restarted()
    {
        await using var postgres = new PostgresFixture();

        var error = Assert.Throws<InvalidOperationException>(() => new ServiceCollection().RestartHostedService<EventPoller>(postgres));

        Assert.Contains("ConfigureTestServices", error.Message, StringComparison.Ordinal);
    }

    private static Task<object?> RunAsync(TestSystem system, string sql) => RunAsync(system.ConnectionString, sql);

    private static async Task<object?> RunAsync(string connectionString, string sql)
    {
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    private sealed class SeenEvents(string connectionString)
    {
        public string ConnectionString => connectionString;

        public int Count { get; set; }
    }

    private sealed class EventPoller(SeenEvents seen) : BackgroundService
    {
        private int _position;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            while (true)
            {
                if (await RunAsync(seen.ConnectionString, $"SELECT min(id) FROM events WHERE id > {_position}") is int next)
                {
                    _position = next;
                    seen.Count++;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(200), stoppingToken);
            }
        }
    }
}
