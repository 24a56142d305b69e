using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>What applications notice of a reset: as processes of the topology, and as connections of the fixture.</summary>
[Slow]
public sealed class RunningApplicationTests :
    IClassFixture<SharedSeries<RunningApplicationTests.SteadyShop>>,
    IClassFixture<SharedSeries<RunningApplicationTests.RestartedShop>>
{
    private const string Schema = """
        CREATE TABLE users (id serial PRIMARY KEY, name text);
        CREATE TABLE a (n integer);
        CREATE TABLE b (n integer);
        INSERT INTO a VALUES (0);
        INSERT INTO b VALUES (0);
        CREATE SEQUENCE blocks INCREMENT 10;
        CREATE SEQUENCE tickets CACHE 20;
        CREATE TABLE members (id serial PRIMARY KEY, name text);
        INSERT INTO members (name) SELECT md5(n::text) FROM generate_series(1, 1000) n;
        ALTER TABLE members ADD COLUMN added integer DEFAULT 7;
        """;

    private const string Users = "SELECT string_agg(id || ' ' || name, ', ' ORDER BY id) FROM users";

    private readonly TestSeries<SteadyShop> _steady;
    private readonly TestSeries<RestartedShop> _restarted;

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public RunningApplicationTests(SharedSeries<SteadyShop> steady, SharedSeries<RestartedShop> restarted)
    {
        ResourceOwner.ForSetUp().Enter();
        (_steady, _restarted) = (steady.Tests, restarted.Tests);
    }

    [Fact]
    public async Task What_an_application_creates_at_its_start_is_there_once_for_every_test()
    {
        const string Start = "CREATE TABLE IF NOT EXISTS jobs (id integer); INSERT INTO users (name) VALUES ('admin')";
        const string Terminate = """
            SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE usename = user AND pid <> pg_backend_pid()
            """;
        await using var tests = await Series.StartAsync(() => new Shop(StartWith(Start)));
        var shop = tests.Fixture;
        (Func<Task> Change, string Output)[] cases =
        [
            (() => shop.RunAsync("INSERT INTO jobs VALUES (1); DELETE FROM users"), "^$"),
            (() => shop.RunAsync(Terminate), "^[^\n]*app restarted, because the test terminated sessions of db$"),
            (() => shop.RunAsync("DROP TABLE jobs"), @"slow reset of db: the test changed the schema \(public.jobs\)"),
            (
                () => shop.RunAsync("CREATE INDEX ON jobs (id); CREATE TABLE parcels (id serial); CREATE TYPE size AS ENUM ()"),
                @"schema \(public.jobs, public.parcels, public.size, public.parcels_id_seq\)"),
            (() => shop["db"].RestartAsync(), "app restarted, because the test restarted db"),
            (() => shop["db"].KillAsync(), "db started"),
            (() => shop["app"].RestartAsync(), "^$"),
        ];

        foreach (var (change, output) in cases)
        {
            Assert.Matches(output, await tests.RunAsync(change));
            Assert.Equal("1 admin, 0 jobs", await shop.RunAsync($"SELECT concat(({Users}), ', ', count(*), ' jobs') FROM jobs"));
        }
    }

    [Fact]
    public async Task An_application_that_replaces_its_tables_at_each_start_gets_a_fresh_topology_instead_of_a_restart()
    {
        await using var tests = new TestSeries<Shop>(() => new Shop(StartWith("DROP TABLE a; CREATE TABLE a AS SELECT 7 AS n")));

        var output = await tests.RunAsync(() => tests.Fixture.RunAsync("ALTER TABLE a ADD COLUMN m integer"));

        Assert.Contains("the next test gets a fresh topology", output, StringComparison.Ordinal);
        await tests.RunAsync(async () => Assert.Equal("(7)", await tests.Fixture.RunAsync("SELECT a::text FROM a")));
    }

    [Fact]
    public async Task A_background_job_is_never_the_victim_of_a_deadlock_and_never_misses_its_rows()
    {
        const string Job = """
            BEGIN; WITH hit AS (UPDATE b SET n = n + 1 RETURNING n) SELECT 1 / count(*) FROM hit; SELECT pg_sleep(0.01);
            WITH hit AS (UPDATE a SET n = n + 1 RETURNING n) SELECT 1 / count(*) FROM hit; COMMIT;
            """;
        var job = new ServerSpec("sh", "-c", "while echo \"$0\"; do sleep 0.02; done | psql -Xq -v ON_ERROR_STOP=1 \"$DB\"", Job)
        {
            Name = "app",
            Readiness = Condition.LogLine("pg_sleep"),
            Environment = new Dictionary<string, string> { ["DB"] = "{db:url}" },
        };
        await using var tests = await Series.StartAsync(() => new Shop(job));
        var application = tests.Fixture["app"];

        for (var test = 0; test < 15; test++)
        {
            var output = await tests.RunAsync(() =>
                tests.Fixture.Topology.WaitAsync(application.NewLogLine("pg_sleep"), application, TimeSpan.FromMinutes(1)));

            // The output of the first test says how the wait for the baseline has judged the job.
            Assert.DoesNotMatch(test == 0 ? "slow path|restart|fresh topology" : ".", output);
        }
    }

    [Fact]
    public async Task Ids_that_an_application_has_reserved_are_never_handed_out_again()
    {
        var blocks = new List<string>();

        foreach (var change in new[] { "SELECT 1", "ALTER SEQUENCE blocks RESTART", "CREATE TABLE slow ()", "SELECT 1" })
        {
            await _restarted.RunAsync(async () => blocks.Add(await _restarted.Fixture.RunAsync("SELECT nextval('blocks')")));
            await _restarted.RunAsync(() => _restarted.Fixture.RunAsync(change));
        }

        Assert.Equal(["1", "11", "21", "31"], blocks);
    }

    [Fact]
    public async Task A_connection_of_the_fixture_keeps_its_temporary_table_and_forgets_its_cached_ids()
    {
        for (var test = 1; test <= 3; test++)
        {
            Assert.Equal("", await _steady.RunAsync(async () =>
            {
                await _steady.Fixture.RunHeldAsync("CREATE TEMPORARY TABLE IF NOT EXISTS seen (id serial PRIMARY KEY, text text)");
                Assert.Equal($"{test}", await _steady.Fixture.RunHeldAsync("INSERT INTO seen DEFAULT VALUES RETURNING id"));
                Assert.Equal("1", await _steady.Fixture.RunHeldAsync("SELECT nextval('tickets')"));
            }));
        }
    }

    [Fact]
    public async Task An_open_transaction_of_an_application_survives_and_is_undone_when_it_has_committed()
    {
        var shop = _steady.Fixture;

        var output = await _steady.RunAsync(async () =>
        {
            await shop.RunHeldAsync("BEGIN; INSERT INTO users (name) VALUES ('late'); INSERT INTO a VALUES (1)");
            await shop.RunAsync("INSERT INTO users (name) VALUES ('of the test')");
        });

        Assert.DoesNotContain("slow", output, StringComparison.Ordinal);
        Assert.Equal("", await shop.RunAsync(Users));
        Assert.Equal("", await _steady.RunAsync(() => shop.RunHeldAsync("COMMIT")));
        const string State = "SELECT concat_ws(' ', count(*), (SELECT count(*) FROM a), nextval('users_id_seq')) FROM users";
        await _steady.RunAsync(async () => Assert.Equal("0 1 1", await shop.RunAsync(State)));
    }

    [Fact]
    public async Task After_more_writes_than_the_log_keeps_the_slow_path_is_taken()
    {
        var output = await _restarted.RunAsync(async () =>
        {
            await _restarted.Fixture.RunAsync("INSERT INTO users (name) VALUES ('first')");
            await _restarted.Fixture.RunAsync(
                "SELECT pg_logical_emit_message(true, 'test', repeat('x', 100000)) FROM generate_series(1, 900)");
            await _restarted.Fixture.GetServer<PostgresServer>().SuperuserClient.ExecuteAsync(["CHECKPOINT"], CancellationToken.None);
        });

        Assert.Contains("slow reset of db: the write-ahead log since the last reset cannot be read", output, StringComparison.Ordinal);
        Assert.Equal("", await _restarted.Fixture.RunAsync(Users));
    }

    [Fact]
    public async Task A_database_that_is_created_between_tests_joins_the_baseline()
    {
        await _restarted.RunAsync(() => { });
        await using var database = await _restarted.Fixture.GetServer<PostgresServer>().CreateDatabaseAsync();
        await database.ExecuteAsync("INSERT INTO users (name) VALUES ('of the class')");

        foreach (var change in new[] { "DELETE FROM users", "DROP TABLE users" })
        {
            await _restarted.RunAsync(() => database.ExecuteAsync(change));
            Assert.Equal("1 of the class", await database.ExecuteScalarAsync<string>(Users));
        }
    }

    [Fact]
    public async Task What_a_test_leaves_on_the_console_of_PgBouncer_is_undone()
    {
        await _restarted.RunAsync(static () => { });
        var server = _restarted.Fixture.GetServer<PostgresServer>();
        var pooled = $"{_restarted.Fixture["db-pgbouncer"].Access["connectionString"]};Pooling=false";

        foreach (var command in new[] { "PAUSE test_1", "DISABLE test_1", "SET max_client_conn = 0", "PAUSE" })
        {
            var output = await _restarted.RunAsync(async () =>
            {
                await using (var connection = new NpgsqlConnection(pooled))
                {
                    await connection.OpenAsync();
                }

                await server.PgBouncerConsole!.ExecuteAsync(command);
            });
            Assert.Contains("slow reset of db-pgbouncer", output, StringComparison.Ordinal);
            Assert.DoesNotContain("fresh", output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_database_that_PgBouncer_hides_because_it_is_idle_does_not_stay_paused()
    {
        await _restarted.RunAsync(static () => { });
        var console = _restarted.Fixture.GetServer<PostgresServer>().PgBouncerConsole!;

        Assert.Contains("the test left database idle paused", await RunAsync("PAUSE idle"), StringComparison.Ordinal);
        Assert.Contains("the test left database idle disabled", await RunAsync("DISABLE idle"), StringComparison.Ordinal);
        Assert.Equal("", await RunAsync("PAUSE idle", "RESUME idle"));

        Task<string> RunAsync(params string[] commands) => _restarted.RunAsync(async () =>
        {
            foreach (var command in commands)
            {
                await console.ExecuteAsync(command);
            }

            await _restarted.Fixture.Topology.WaitForAsync(
                "the database is hidden",
                token => console.ExecuteAsync("SHOW DATABASES", token),
                rows => rows.All(row => row["name"] != "idle"));
        });
    }

    [Fact]
    public async Task A_transaction_that_a_test_leaves_open_is_rolled_back_also_behind_PgBouncer()
    {
        await using var tests = await Series.StartAsync(() => new Shop(StartWith("SELECT 1")) { HasPgBouncer = true });
        var pooled = $"{tests.Fixture["db-pgbouncer"].Access["connectionString"]};Pooling=false";
        await using var ofFixture = new NpgsqlConnection(pooled);
        await using var ofTest = new NpgsqlConnection(pooled);
        await ofFixture.OpenAsync();

        var output = await tests.RunAsync(async () =>
        {
            await ofTest.OpenAsync();
            await Shop.RunAsync(ofTest, "BEGIN; INSERT INTO users (name) VALUES ('forgotten')");
            await Shop.RunAsync(ofFixture, "BEGIN; INSERT INTO a VALUES (1)");
        });

        Assert.Equal("[system] cleaned up after the test: a transaction that the test left open was rolled back", output);
        Assert.Equal("1", await tests.Fixture.RunAsync("INSERT INTO users (name) VALUES ('next') RETURNING id"));
        await tests.RunAsync(() => Shop.RunAsync(ofFixture, "COMMIT"));

        await using var direct = new NpgsqlConnection($"{tests.Fixture["db"].Access["connectionString"]};Pooling=false");
        Assert.Equal(output, await tests.RunAsync(async () =>
        {
            await direct.OpenAsync();
            await Shop.RunAsync(direct, "BEGIN; INSERT INTO users (name) VALUES ('forgotten'); LOCK TABLE a");
        }));
        Assert.Equal("1", await tests.Fixture.RunAsync("INSERT INTO users (name) SELECT 'next' FROM a RETURNING id"));
    }

    [Fact]
    public async Task No_test_inherits_a_session_behind_PgBouncer_and_its_clients_stay_connected()
    {
        await _restarted.RunAsync(static () => { });
        await using var client = new NpgsqlConnection($"{_restarted.Fixture["db-pgbouncer"].Access["connectionString"]};Pooling=false");
        await client.OpenAsync();

        await _restarted.RunAsync(() => Shop.RunAsync(client, "SET app.tenant = 'north'"));

        await _restarted.RunAsync(async () => Assert.Equal("", await Shop.RunAsync(client, "SELECT current_setting('app.tenant', true)")));
    }

    [Fact]
    public async Task A_batch_that_commits_between_its_statements_ends_with_its_test()
    {
        var batch = string.Concat(Enumerable.Repeat("BEGIN; INSERT INTO users VALUES (DEFAULT, ''); COMMIT; SELECT pg_sleep(0.1);", 600));
        Task<Exception?> running = null!;

        var output = await _restarted.RunAsync(async () =>
        {
            running = Record.ExceptionAsync(() => _restarted.Fixture.RunAsync(batch));
            await _restarted.Fixture.Topology.WaitForAsync("the first row", _ => _restarted.Fixture.RunAsync(Users), users => users != "");
        });

        Assert.Contains("a statement that the test left running was ended", output, StringComparison.Ordinal);
        Assert.NotNull(await running);
        await _restarted.RunAsync(async () => Assert.Equal("", await _restarted.Fixture.RunAsync(Users)));
    }

    [Fact]
    public async Task No_test_gets_a_pooled_connection_to_a_PgBouncer_that_was_restarted()
    {
        await _restarted.RunAsync(static () => { });
        var server = _restarted.Fixture.GetServer<PostgresServer>();
        Func<Task>[] changes =
            [() => server.PgBouncerConsole!.ExecuteAsync("DISABLE test_1"), () => server.PgBouncer!.KillAsync(), () => Task.CompletedTask];

        foreach (var change in changes)
        {
            await _restarted.RunAsync(async () =>
            {
                await using (var connection = new NpgsqlConnection(server.PgBouncer!.Access["connectionString"]))
                {
                    await connection.OpenAsync();
                    await Shop.RunAsync(connection, "SELECT 1");
                }

                await change();
            });
        }
    }

    [Fact]
    public async Task A_block_sequence_that_a_test_has_made_is_undone_like_any_other_change()
    {
        foreach (var change in new[] { "ALTER SEQUENCE users_id_seq INCREMENT 10", "CREATE SEQUENCE more INCREMENT 10" })
        {
            var output = await _restarted.RunAsync(
                () => _restarted.Fixture.RunAsync($"{change}; CREATE TABLE t (); SELECT nextval('users_id_seq')"));

            Assert.DoesNotContain("fresh", output, StringComparison.Ordinal);
            await _restarted.RunAsync(
                async () => Assert.Equal("1", await _restarted.Fixture.RunAsync("SELECT nextval('users_id_seq')")));
        }
    }

    [Fact]
    public async Task A_query_without_ORDER_BY_returns_the_same_in_every_test()
    {
        var shop = _steady.Fixture;

        for (var test = 0; test < 3; test++)
        {
            Assert.Equal("", await _steady.RunAsync(async () =>
            {
                // Each connection remembers the page that it has last written to.
                await shop.RunHeldAsync("INSERT INTO a VALUES (1)");
                await shop.RunAsync("INSERT INTO a VALUES (2)");
                Assert.Equal("0 1 2", await shop.RunAsync("SELECT string_agg(n::text, ' ') FROM a"));
                await shop.RunAsync("INSERT INTO a SELECT generate_series(3, 500)");
            }));
        }
    }

    [Fact]
    public async Task A_table_does_not_grow_with_each_reset()
    {
        var (shop, size) = (_steady.Fixture, "");
        await _steady.RunAsync(async () => size = await shop.RunAsync("SELECT pg_relation_size('members')"));

        for (var test = 0; test < 12; test++)
        {
            Assert.Equal("", await _steady.RunAsync(() => shop.RunAsync("DELETE FROM members WHERE id = 1")));
        }

        Assert.Equal("True", await shop.RunAsync($"SELECT pg_relation_size('members') < 6 * {size}"));
        Assert.Equal("7000", await shop.RunAsync("SELECT sum(added) FROM members"));
    }

    [Fact]
    public async Task The_crash_of_a_backend_is_not_taken_for_a_termination()
    {
        await _restarted.RunAsync(static () => { });
        var server = _restarted.Fixture.GetServer<PostgresServer>();
        await using var pool = NpgsqlDataSource.Create(server.Instance.Access["connectionString"]);
        await using var insert = pool.CreateCommand("INSERT INTO users DEFAULT VALUES RETURNING id");

        var output = await _restarted.RunAsync(async () =>
        {
            await using var victim = await pool.OpenConnectionAsync();
            await insert.ExecuteScalarAsync();
            using var backend = System.Diagnostics.Process.GetProcessById(victim.ProcessID);
            backend.Kill();
            await server.Topology.WaitForAsync(
                "the server has ended its other sessions",
                async token => await Record.ExceptionAsync(() => insert.ExecuteScalarAsync(token)) is not null,
                static hasFailed => hasFailed);
            await server.Topology.WaitForAsync("the server has recovered", token => insert.ExecuteScalarAsync(token));
        });

        Assert.Contains("slow reset of db: the server restarted its processes", output, StringComparison.Ordinal);
        await _restarted.RunAsync(async () => Assert.Equal(1, await insert.ExecuteScalarAsync()));
    }

    private static ServerSpec StartWith(string sql) => new("sh", "-c", "psql -Xq -c \"$0\" \"$DB\" && echo up && exec sleep 1000", sql)
    {
        Name = "app",
        Readiness = Condition.LogLine("^up$"),
        Environment = new Dictionary<string, string> { ["DB"] = "{db:url}" },
    };

    /// <summary>For tests without a slow reset, which would end the held connection.</summary>
    public sealed class SteadyShop : Shop;

    public sealed class RestartedShop : Shop
    {
        public RestartedShop() => HasPgBouncer = true;
    }

    public class Shop(params ITopologySpec[] applications) : SystemFixture(
        [new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] }, .. applications])
    {
        private NpgsqlConnection? _held;

        public bool HasPgBouncer { get; init; }

        public static async Task<string> RunAsync(NpgsqlConnection connection, string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            return $"{await command.ExecuteScalarAsync()}";
        }

        /// <summary>Runs SQL on a connection from Npgsql's pool, as a test does.</summary>
        public async Task<string> RunAsync(string sql)
        {
            await using var connection = new NpgsqlConnection(this["db"].Access["connectionString"]);
            await connection.OpenAsync();
            return await RunAsync(connection, sql);
        }

        /// <summary>Runs SQL on the connection that stands for an application in the test process.</summary>
        public Task<string> RunHeldAsync(string sql) => RunAsync(_held!, sql);

        protected override SystemSpec Configure(SystemSpec spec) =>
            spec with { Servers = [(PostgresSpec)spec.Servers[0] with { PgBouncer = HasPgBouncer }, .. spec.Servers.Skip(1)] };

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            _held = new NpgsqlConnection($"{this["db"].Access["connectionString"]};Pooling=false");
            return _held.OpenAsync(cancellationToken);
        }
    }
}
