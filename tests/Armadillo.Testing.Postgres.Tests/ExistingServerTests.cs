using Armadillo.Testing.Events;
using Armadillo.Testing.Postgres.Existing;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class ExistingServerTests(UntouchedServer foreign) : IClassFixture<UntouchedServer>, IAsyncLifetime
{
    private const string Count = "SELECT count(*) FROM notes";

    private readonly PostgresSpec _spec = new()
    {
        ExistingServer = foreign.ConnectionString,
        Image = "not used",
        Migrations =
        [
            SqlMigration.FromSql("CREATE TABLE notes (id serial, text text); INSERT INTO notes (text) VALUES ('welcome')"),
            SqlMigration.FromCode("settings", (connectionString, _) => QueryAsync(
                connectionString, "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET work_mem = 77', current_database()); END $$")),
        ],
    };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => foreign.AssertHasSameRolesAndDatabasesAsync();

    [Fact]
    public async Task The_rows_of_a_set_up_stay_for_its_class_and_other_classes_are_refused_or_get_other_databases()
    {
        await using var tests = await Series.StartAsync(() => new PostgresFixture { InitialSpec = _spec });
        await using var equal = tests.Create(() => new PostgresFixture { InitialSpec = _spec });
        var reader = new ClassSeries<PostgresFixture>(tests, "Reader");
        var writer = new ClassSeries<PostgresFixture>(tests, "Writer");
        await tests.RunAsync(() => ExpectAsync(tests.Fixture, "1"));
        await reader.SetUpAsync(() => ExpectAsync(tests.Fixture, "1"));
        await reader.RunAsync(() => ExpectAsync(tests.Fixture, "1"));

        await writer.SetUpAsync(() => QueryAsync(tests.Fixture.ConnectionString, "INSERT INTO notes (text) VALUES ('of the class')"));

        await writer.RunAsync(() => QueryAsync(tests.Fixture.ConnectionString, "DELETE FROM notes"));
        await writer.RunAsync(() => ExpectAsync(tests.Fixture, "2"));
        Assert.Contains("holds what the set-up of Writer wrote", await reader.RunRefusedAsync(), StringComparison.Ordinal);
        await new ClassSeries<PostgresFixture>(tests, "Later").RunAsync(() => ExpectAsync(equal, "1"), equal);

        static async Task ExpectAsync(PostgresFixture fixture, string count) =>
            Assert.Equal(count, $"{await QueryAsync(fixture.ConnectionString, Count)}");
    }

    [Fact]
    public async Task Tests_get_databases_and_a_reset()
    {
        var spec = _spec with { ExistingServer = foreign.Access["superuserUrl"], Database = "sh'op", Password = "chosen one" };
        await using var tests = new TestSeries<VerifiedFixture>(() => new VerifiedFixture { InitialSpec = spec });
        (string Change, string Output)[] changes =
        [
            ("INSERT INTO notes (text) VALUES ('left')", "^$"),
            ("ALTER TABLE notes ADD author text", "slow reset of postgres: the test changed the schema[^\n]*$"),
            ("CREATE DATABASE of_the_test", "slow reset of postgres: the test changed databases$"),
            ("ALTER DATABASE \"sh'op\" SET work_mem = 99", "slow reset of postgres: the test changed settings[^\n]*$"),
            ("ALTER ROLE CURRENT_USER SET lock_timeout = 99", "the next test gets a fresh topology"),
            ("DELETE FROM notes", "^$"),
        ];
        foreach (var (change, expected) in changes)
        {
            Assert.Matches(expected, await tests.RunAsync(async () =>
            {
                var state = "SELECT concat_ws(' ', count(*), nextval('notes_id_seq'), current_setting('work_mem')) FROM notes";
                Assert.Equal("1 2 77kB", await QueryAsync(tests.Fixture.ConnectionString, state));
                var copy = await tests.Fixture.CreateDatabaseAsync();
                Assert.Equal("1 2 77kB", await copy.ExecuteScalarAsync<string>(state));
                await QueryAsync(tests.Fixture.ConnectionString, change);
            }));
        }
    }

    [Fact]
    public async Task What_the_fast_path_cannot_write_needs_the_slow_path_only_after_a_change()
    {
        var migration = SqlMigration.FromSql("""
            CREATE MATERIALIZED VIEW totals AS SELECT 1 AS id, count(*) AS r FROM notes;
            CREATE UNIQUE INDEX ON totals (id);
            CREATE MATERIALIZED VIEW unfilled AS SELECT 1 WITH NO DATA;
            CREATE TABLE audited AS SELECT 1 AS id;
            CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO notes DEFAULT VALUES; RETURN NULL; END $$;
            CREATE TRIGGER recorded AFTER INSERT OR DELETE ON audited EXECUTE FUNCTION record();
            ALTER TABLE audited ENABLE ALWAYS TRIGGER recorded;
            CREATE FUNCTION ignore() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN END $$;
            CREATE EVENT TRIGGER ignored ON ddl_command_end EXECUTE FUNCTION ignore();
            ALTER EVENT TRIGGER ignored ENABLE ALWAYS;
            """);
        var spec = _spec with { Migrations = [.. _spec.Migrations, migration] };
        await using var tests = new TestSeries<VerifiedFixture>(() => new VerifiedFixture { InitialSpec = spec });
        (string Change, string Output)[] changes =
        [
            ("DELETE FROM notes", "^$"),
            ("DELETE FROM notes; REFRESH MATERIALIZED VIEW CONCURRENTLY totals", "slow reset[^\n]*view public.totals [^\n]*$"),
            ("REFRESH MATERIALIZED VIEW unfilled", "slow reset[^\n]*$"),
            ("UPDATE audited SET id = 2", "slow reset[^\n]*public.audited [^\n]*$"),
            ("SELECT nextval('notes_id_seq')", "slow reset[^\n]*public.notes_id_seq [^\n]*$"),
            ("UPDATE notes SET text = 'changed'", "^$"),
        ];
        foreach (var (change, expected) in changes)
        {
            Assert.Matches(expected, await tests.RunAsync(async () =>
            {
                var state = "SELECT concat_ws(' ', text, r, audited.id) FROM notes, totals, audited";
                Assert.Equal("welcome 1 1", await QueryAsync(tests.Fixture.ConnectionString, state));
                await QueryAsync(tests.Fixture.ConnectionString, change);
            }));
        }
    }

    [Fact]
    public async Task Two_runs_use_the_server_at_once_and_what_needs_a_server_of_its_own_is_skipped()
    {
        var spec = _spec with
        {
            Database = "shop",
            User = "accountant",
            Settings = new Dictionary<string, string> { ["search_path"] = "public, \"x y\"", ["max_connections"] = "300" },
            Migrations =
            [
                .. _spec.Migrations,
                SqlMigration.FromSql("DO $$ BEGIN CREATE ROLE reader; EXCEPTION WHEN duplicate_object THEN END $$"),
                SqlMigration.FromSql("GRANT ALL ON notes TO reader"),
            ],
        };
        await using (var first = new PostgresFixture { InitialSpec = spec })
        await using (var second = new PostgresFixture { InitialSpec = spec })
        {
            await first.StartAsync();
            await QueryAsync(first.ConnectionString, "DELETE FROM notes");
            await second.StartAsync();
            await second.ResetAsync();

            Assert.Equal("shop", await QueryAsync(first.ConnectionString, "SELECT current_database()::text"));
            var notes = second.Topology.Events.Events.OfType<Note>();
            Assert.Contains(notes, note => note.Text.Contains("'shop' belongs", StringComparison.Ordinal));
            Assert.Equal(0L, await QueryAsync(first.ConnectionString, Count));
            Assert.Equal(1L, await QueryAsync(second.ConnectionString, $"SET ROLE reader; {Count}"));
            Assert.Equal("public, \"x y\"", await QueryAsync(second.ConnectionString, "SHOW search_path"));
            await Assert.ThrowsAsync<PostgresException>(() => QueryAsync(first.ConnectionString, "SET ROLE accountant"));
            await Assert.ThrowsAsync<TestSkippedException>(() => first.Server.Instance.KillAsync());
            await Assert.ThrowsAsync<TestSkippedException>(
                () => first.Topology.Faults.RefuseConnectionsAsync(first.Server.Instance.Connections));
            await Assert.ThrowsAsync<TestSkippedException>(() => first.Server.Instances.CreateAsync("blog"));
        }

        await using var pooled = new PostgresFixture { InitialSpec = _spec with { PgBouncer = true } };
        await Assert.ThrowsAsync<TestSkippedException>(() => pooled.StartAsync());
    }

    [Fact]
    public async Task The_next_run_removes_what_a_killed_one_has_left()
    {
        await using var killed = new PostgresFixture { InitialSpec = _spec with { Database = "shop", User = "clerk" } };
        await killed.StartAsync();
        await QueryAsync(
            foreign.ConnectionString,
            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name LIKE 'Armadillo.Testing run %'");

        await using var next = new PostgresFixture { InitialSpec = _spec };
        await next.StartAsync();

        var left = "SELECT (SELECT count(*) FROM pg_database WHERE datname = 'shop') + count(*) FROM pg_roles WHERE rolname = 'clerk'";
        Assert.Equal(0L, await QueryAsync(foreign.ConnectionString, left));
    }

    [Fact]
    public async Task A_start_that_fails_says_why_and_leaves_nothing()
    {
        var wrongPassword = new NpgsqlConnectionStringBuilder(foreign.ConnectionString) { Password = "not-the-password" }.ConnectionString;
        (PostgresSpec Spec, string Message)[] cases =
        [
            (_spec with { Migrations = [SqlMigration.FromSql("CREATE TABLE broken (")] }, "syntax error"),
            (_spec with { Version = 99 }, "99 is needed"),
            (_spec with { Settings = new Dictionary<string, string> { ["max_connections"] = "301" } }, "only its operator can change it"),
            (_spec with { ExistingServer = foreign.Access["url"] }, "does not know 'tester' as a superuser"),
            (_spec with { ExistingServer = wrongPassword }, "password authentication failed"),
        ];
        foreach (var (spec, message) in cases)
        {
            await using var fixture = new PostgresFixture { InitialSpec = spec };
            var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());
            Assert.Contains(message, failure.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("not-the-password", failure.ToString(), StringComparison.Ordinal);
        }
    }
}

[Slow]
public sealed class ExistingServerAddressTests
{
    [Theory]
    [InlineData("postgres://ci:p%40ss%3A@db.example:6543/main?sslmode=verify-full", "db.example 6543 main ci p@ss: VerifyFull")]
    [InlineData(" POSTGRESQL://[::1]\r\n", "::1 5432 postgres postgres  Prefer")]
    [InlineData("Server=localhost;User Id=ci;Password='a;b'", "localhost 5432 postgres ci a;b Prefer")]
    public void It_is_a_URL_or_a_connection_string(string text, string expected)
    {
        var parsed = ExistingServerAddress.Parse(text);

        Assert.Equal(expected, $"{parsed.Host} {parsed.Port} {parsed.Database} {parsed.Username} {parsed.Password} {parsed.SslMode}");
    }

    [Theory]
    [InlineData("postgres://ci:top/secret@localhost")]
    [InlineData("postgres://ci:secret@localhost?options=x")]
    [InlineData("mysql://ci:secret@localhost")]
    [InlineData("Host=a,b;Password=secret")]
    [InlineData("Host=/var/run/postgresql;Password=secret")]
    [InlineData("Password=secret")]
    public void Anything_else_is_refused_without_its_password(string text) => Assert.DoesNotContain(
        "secret", Assert.Throws<SpecException>(() => ExistingServerAddress.Parse(text)).ToString(), StringComparison.Ordinal);
}
