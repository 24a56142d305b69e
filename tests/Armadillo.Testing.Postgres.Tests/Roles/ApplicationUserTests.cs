using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Roles;

[Slow]
public sealed class ApplicationUserTests : ServerTestBase
{
    internal const string Notes = """
        CREATE TABLE notes AS SELECT unnest('{a,b,b}'::text[]) AS tenant;
        ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY own ON notes USING (tenant = 'a');
        CREATE ROLE support; GRANT SELECT ON notes TO support; CREATE POLICY everything ON notes TO support USING (true);
        """;

    internal const string Count = "SELECT count(*) FROM notes";

    private const string Grant = """GRANT SELECT, INSERT ON notes TO "Shop's app";""";
    private const string Exists = "EXISTS (SELECT FROM pg_roles WHERE rolname = 'Shop''s app')";

    public ApplicationUserTests() => ResourceOwner.ForSetUp().Enter();

    [Theory]
    [InlineData($"""CREATE ROLE "Shop's app" PASSWORD 'other'; {Grant}""")]
    [InlineData($"CREATE DATABASE other; {Grant}")]
    [InlineData($"DO $$ BEGIN IF {Exists} THEN {Grant} END IF; END $$")]
    [InlineData($"""DO $$ BEGIN IF NOT {Exists} THEN CREATE ROLE "Shop's app" NOINHERIT IN ROLE support; {Grant} END IF; END $$""")]
    public async Task The_role_has_exactly_what_the_migrations_grant_whoever_creates_it(string sql)
    {
        await using var server = await StartAsync(CreateSpec(sql));
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal("Shop's app", await database.ExecuteScalarAsync<string>("SELECT session_user::text"));
        Assert.Equal(1, await database.ExecuteScalarAsync<long>(Count));
        Assert.Equal(3, await database.Owner.ExecuteScalarAsync<long>(Count));
        foreach (var forbidden in new[] { "DELETE FROM notes", "INSERT INTO notes VALUES ('b')", "CREATE TABLE t ()", "SET ROLE tester" })
        {
            var denial = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(forbidden));
            Assert.Contains("{postgres:ownerConnectionString}", server.OwnerHint.ExplainFailure(denial.Message), StringComparison.Ordinal);
        }
    }

    [Fact]
    [Needs("pgbouncer")]
    public async Task It_holds_from_the_cache_through_PgBouncer_on_a_replica_and_across_resets()
    {
        var spec = CreateSpec(Grant) with { CacheDirectory = (await CreateCachedSpecAsync()).CacheDirectory };
        await (await StartAsync(spec)).DisposeAsync();
        spec = spec with { PgBouncer = true, Replicas = 1, Password = "chosen password" };
        await using var tests = new TestSeries<Observed>(() => new Observed { InitialSpec = spec });

        foreach (var change in new[] { "DELETE FROM notes", "DROP POLICY own ON notes", "SELECT" })
        {
            await tests.RunAsync(async () =>
            {
                var server = tests.Fixture.Server;
                Assert.Equal(1L, await QueryAsync(server.ConnectionString, Count));
                Assert.Equal(1L, await QueryAsync(server.PgBouncer!.Access["connectionString"], Count));
                Assert.Equal(1L, await QueryAsync(server.Replicas[0].ConnectionString, Count));
                Assert.Equal(3L, await QueryAsync(server.OwnerConnectionString, Count));
                await server.Queue.MainDatabase.Owner.ExecuteAsync(change);
            });
        }

        await tests.RunAsync(async () =>
        {
            var database = await tests.Fixture.CreateDatabaseAsync();
            var sent = await database.RecordRequestsAsync(async () => { await database.ExecuteAsync("SELECT * FROM notes"); });
            Assert.Equal(1, Assert.Single(sent).RowCount);

            await database.FailurePoints.SetAsync(Requests.Writing("notes"), PostgresErrors.Deadlock);
            var error = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("INSERT INTO notes VALUES ('a')"));
            Assert.Equal(PostgresErrorCodes.DeadlockDetected, error.SqlState);
        });
    }

    [Theory]
    [InlineData("""BEGIN; CREATE ROLE "Shop's app"; SELECT 1 / 0; COMMIT""")]
    [InlineData($"{Grant} SELECT 1 / 0")]
    public async Task A_faulty_migration_fails_with_its_own_error(string sql)
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(CreateSpec(sql)));

        Assert.Contains("division by zero", failure.InnerException!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_migration_that_creates_the_owner_gets_advice()
    {
        var spec = new PostgresSpec { User = "app", Migrations = [SqlMigration.FromSql("CREATE ROLE app")] };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(spec));

        Assert.Contains("set ApplicationUser", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SELECT")]
    [InlineData(Grant)]
    public async Task Code_never_runs_twice_so_a_migration_must_create_the_role(string sql)
    {
        var runs = 0;
        var spec = CreateSpec(sql);
        spec = spec with { Migrations = [SqlMigration.FromCode("count", (_, _) => Task.FromResult(runs++)), .. spec.Migrations] };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(spec));

        Assert.Contains("Begin the Migrations with SqlMigration.FromSql(\"CREATE ROLE", failure.Message, StringComparison.Ordinal);
        Assert.Equal(1, runs);
    }

    [Theory]
    [InlineData("""postgres GRANT DELETE ON TABLES TO "Shop's app" """, "role postgres do not apply to .* notes.*User = \"postgres\"")]
    [InlineData("support REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC", @"role support do not apply to objects such as f\(\)")]
    public async Task Default_privileges_of_a_role_that_does_not_migrate_fail_the_start(string privileges, string problem)
    {
        var spec = CreateSpec($"""
            CREATE ROLE "Shop's app"; CREATE FUNCTION f() RETURNS int RETURN 1; ALTER DEFAULT PRIVILEGES FOR ROLE {privileges}
            """);

        Assert.Matches(problem, (await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(spec))).Message);
    }

    [Fact]
    public async Task Forced_policies_hold_inside_views_and_each_copy_has_the_owner_that_a_migration_has_chosen()
    {
        await using var server = await StartAsync(CreateSpec("""
            CREATE ROLE "Shop's app"; ALTER DATABASE :"DBNAME" OWNER TO "Shop's app";
            CREATE VIEW everyone AS TABLE notes;
            CREATE VIEW everything AS TABLE notes; ALTER VIEW everything OWNER TO postgres;
            CREATE FUNCTION counted() RETURNS bigint SECURITY DEFINER RETURN (SELECT count(*) FROM notes);
            GRANT SELECT ON everyone, everything TO PUBLIC;
            CREATE ROLE dumper; ALTER DEFAULT PRIVILEGES FOR ROLE dumper GRANT SELECT ON TABLES TO support;
            GRANT SELECT ON everyone TO support;
            ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO "Shop's app"; GRANT CREATE ON SCHEMA public TO tester;
            CREATE PROCEDURE add_month() SECURITY DEFINER LANGUAGE sql AS 'CREATE TABLE may AS SELECT 5'
            """));

        const string Counts = "SELECT concat_ws(' ', counted(), (SELECT count(*) FROM everyone), (SELECT count(*) FROM everything))";
        Assert.Equal("1 1 3", await QueryAsync(server.ConnectionString, Counts));
        await Assert.ThrowsAsync<NotSupportedException>(() => server.Instances.CreateAsync("blog"));

        const string Create = "CREATE TABLE created AS SELECT 1; TABLE created";
        await using var database = await server.CreateDatabaseAsync();
        Assert.Equal(1, await database.ExecuteScalarAsync<int>(Create));
        Assert.Equal(1, await QueryAsync(server.ConnectionString, Create));
        Assert.Equal("1 1 3", await database.ExecuteScalarAsync<string>(Counts));
        Assert.Equal(5, await database.ExecuteScalarAsync<int>("CALL add_month(); TABLE may"));
    }

    [Theory]
    [InlineData("postgres", null, "set User = \"postgres\" too")]
    [InlineData("pg_monitor", null, "choose another")]
    [InlineData("app", "Host=127.0.0.1", "share its roles")]
    public void A_role_that_cannot_work_is_refused(string role, string? existingServer, string reason)
    {
        var spec = new PostgresSpec { ApplicationUser = role, ExistingServer = existingServer };

        Assert.Contains(reason, Assert.Throws<SpecException>(spec.ToTopologySpec).Message, StringComparison.Ordinal);
    }

    private static PostgresSpec CreateSpec(string sql) => new()
    {
        ApplicationUser = "Shop's app",
        Migrations = [SqlMigration.FromSql(Notes), SqlMigration.FromSql(sql)],
    };

    [ObserveConnections]
    private sealed class Observed : PostgresFixture;
}
