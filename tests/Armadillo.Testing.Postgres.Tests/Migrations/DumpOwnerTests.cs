using System.Collections.Concurrent;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

/// <summary>Loads what pg_dump writes for the database of a superuser.</summary>
[Slow]
[Collection(nameof(ForeignServer))]
public sealed class DumpOwnerTests : ServerTestBase
{
    private const string Teas = "CREATE TABLE teas (id serial, name text); CREATE TABLE cups (size int);";

    private const string Everything = Teas + """
        CREATE EXTENSION citext;
        CREATE SCHEMA "Café au lait";
        CREATE TYPE mood AS ENUM ('calm'); CREATE TYPE pair AS (a int); CREATE DOMAIN grams AS int;
        CREATE TYPE span AS RANGE (subtype = int);
        CREATE TABLE "Café au lait"."Orders" (id int GENERATED ALWAYS AS IDENTITY, year int) PARTITION BY LIST (year);
        CREATE TABLE old_orders PARTITION OF "Café au lait"."Orders" DEFAULT;
        CREATE SEQUENCE tickets;
        CREATE VIEW menu AS TABLE teas; CREATE MATERIALIZED VIEW board AS TABLE teas;
        CREATE FUNCTION twice(n int) RETURNS int RETURN 2 * n; CREATE PROCEDURE brew() LANGUAGE sql AS 'SELECT 1';
        CREATE AGGREGATE tally(*) (sfunc = int8inc, stype = int8, initcond = 0);
        INSERT INTO teas (name) VALUES ('green');
        SELECT lo_create(7), lo_create(8);
        """;

    private const string AddTea = "INSERT INTO teas (name) VALUES ('black') RETURNING id + (SELECT count(*) FROM menu)";

    private const string UseEverything = """
        INSERT INTO "Café au lait"."Orders" (year) VALUES (nextval('tickets')); TRUNCATE old_orders, teas RESTART IDENTITY;
        REFRESH MATERIALIZED VIEW board; ALTER TYPE mood ADD VALUE 'awake'; SELECT lo_get(8); CREATE TABLE pots ();
        ALTER ROUTINE twice RENAME TO a; ALTER ROUTINE brew RENAME TO b; ALTER ROUTINE tally RENAME TO c;
        ALTER TYPE pair RENAME TO d; ALTER TYPE grams RENAME TO e; ALTER TYPE span RENAME TO f; TABLE menu
        """;

    /// <summary>Several tests load the same dump.</summary>
    private static readonly ConcurrentDictionary<string, Task<string>> _dumps = [];

    private readonly ForeignServer _foreign;

    public DumpOwnerTests(ForeignServer foreign)
    {
        _foreign = foreign;
        ResourceOwner.ForSetUp().Enter();
    }

    [Fact]
    public async Task Only_the_setting_opens_a_dump_and_does_so_across_resets_although_the_cache_has_its_owners()
    {
        var spec = await CreateCachedSpecAsync(await SaveAsync(await DumpAsync(Everything)));
        await using (var closed = await StartAsync(spec with { OwnDumpedObjects = false }))
        {
            const string Owner = "SELECT tableowner::text FROM pg_tables WHERE tablename = 'teas'";
            Assert.Equal("postgres", await closed.Queue.MainDatabase.ExecuteScalarAsync<string>(Owner));
            Assert.Matches("OWNER TO postgres.*Postgres:OwnDumpedObjects", await ExplainAsync(closed, "TABLE teas"));
        }

        await using var tests = new TestSeries<TeaRoom>(() => new TeaRoom(spec));
        await tests.RunAsync(AddTeaAsync);
        await tests.RunAsync(AddTeaAsync);
        await tests.RunAsync(() => QueryAsync(tests.Fixture.ConnectionString, UseEverything));
        await tests.RunAsync(AddTeaAsync);

        async Task AddTeaAsync() => Assert.Equal(3L, await QueryAsync(tests.Fixture.ConnectionString, AddTea));
    }

    [Fact]
    public async Task The_dump_of_an_ordinary_owner_is_usable_without_inheritance()
    {
        var dump = await SaveAsync((await DumpAsync(Everything)).Replace(" postgres", " shopkeeper", StringComparison.Ordinal));
        await using var server = await StartAsync(new PostgresSpec
        {
            Migrations = [SqlMigration.FromSql("CREATE ROLE shopkeeper"), dump],
        });

        Assert.Equal(3L, await QueryAsync(server.ConnectionString, $"SET ROLE shopkeeper; {AddTea}"));
        await QueryAsync(server.ConnectionString, UseEverything);
    }

    [Fact]
    public async Task The_user_does_not_inherit_policies_through_the_owner_of_a_dump()
    {
        var dump = await SaveAsync((await DumpAsync(Everything)).Replace(" postgres", " shopkeeper", StringComparison.Ordinal));
        await using var server = await StartAsync(new PostgresSpec
        {
            Migrations = [SqlMigration.FromSql(Roles.ApplicationUserTests.Notes + "CREATE ROLE shopkeeper IN ROLE support"), dump],
        });

        Assert.Equal(1L, await QueryAsync(server.ConnectionString, Roles.ApplicationUserTests.Count));
    }

    [Theory]
    [InlineData("--use-set-session-authorization")]
    [InlineData("--clean --if-exists --quote-all-identifiers --inserts")]
    public async Task A_test_database_has_the_objects_of_an_included_dump_from_Windows(string options)
    {
        await SaveAsync("\uFEFF" + (await DumpAsync(Everything, options.Split(' '))).ReplaceLineEndings("\r\n"));
        var main = SqlMigration.FromFile(await WriteFileAsync("main.sql", @"\ir dump.sql"));
        await using var server = await StartAsync(OnSharedServer(main, SqlMigration.FromSql("ALTER TABLE cups RENAME TO mugs")));
        await using var database = await server.CreateDatabaseAsync();

        await database.ExecuteAsync($"{UseEverything}; TABLE mugs");

        Assert.Null(server.OwnerHint.ExplainFailure("permission denied for table teas"));
    }

    [Theory]
    [InlineData("GRANT SELECT ON cups TO PUBLIC", "")]
    [InlineData("GRANT SELECT (id) ON teas TO PUBLIC", "")]
    [InlineData("ALTER TABLE teas ENABLE ROW LEVEL SECURITY", "")]
    [InlineData("CREATE FUNCTION stock() RETURNS bigint SECURITY DEFINER RETURN (SELECT count(*) FROM teas)", "")]
    [InlineData("ALTER TABLE cups OWNER TO accountant", "")]
    [InlineData("", "REVOKE ALL ON public.teas FROM CURRENT_USER;")]
    [InlineData("", "ALTER TABLE public.teas OWNER TO postgres;")]
    public async Task Privileges_that_may_be_withheld_on_purpose_stay_withheld(string dumped, string appended)
    {
        var dump = await DumpAsync(Teas + dumped) + appended;
        var line = Array.IndexOf(dump.Split('\n'), "ALTER TABLE public.teas OWNER TO postgres;") + 1;
        await using var server = await StartAsync(OnSharedServer(await SaveAsync(dump)));

        Assert.Matches($"line {line} of migration '.*dump.sql' has OWNER TO postgres", await ExplainAsync(server, "TABLE teas"));
    }

    [Fact]
    public async Task The_hint_does_not_name_the_setting_where_that_would_not_help()
    {
        var dump = SqlMigration.FromSql(await DumpAsync(Teas + "GRANT SELECT ON cups TO PUBLIC"));
        await using var server = await StartAsync(OnSharedServer(dump) with { OwnDumpedObjects = false });

        Assert.EndsWith("Superuser = true in the PostgresSpec.", await ExplainAsync(server, "TABLE teas"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_row_that_looks_like_a_statement_is_none()
    {
        var dump = await DumpAsync(Teas + "INSERT INTO teas (name) VALUES ('please set role admin; thanks')");
        await using var server = await StartAsync(OnSharedServer(SqlMigration.FromSql(dump)));

        Assert.Equal(1, await server.Queue.MainDatabase.ExecuteScalarAsync<long>("SELECT count(*) FROM teas"));
    }

    [Fact]
    public async Task Both_remedies_of_the_hint_cure_the_denial()
    {
        const string Guarded = Teas + "GRANT SELECT ON cups TO PUBLIC";
        var withoutOwners = OnSharedServer(SqlMigration.FromSql(await DumpAsync(Guarded, "--no-owner")));
        var asSuperuser = OnSharedServer(SqlMigration.FromSql(await DumpAsync(Guarded))) with { Superuser = true };
        foreach (var spec in new[] { withoutOwners, asSuperuser })
        {
            await using var server = await StartAsync(spec);

            Assert.Equal(0, await server.Queue.MainDatabase.ExecuteScalarAsync<long>("SELECT count(*) FROM teas"));
            Assert.Null(server.OwnerHint.ExplainFailure("permission denied for table teas"));
        }
    }

    [Fact]
    public async Task A_handwritten_owner_is_named_only_for_its_own_object()
    {
        await using var server = await StartAsync(OnSharedServer(SqlMigration.FromSql($"""
            {Teas} CREATE TABLE teas_sold (); REVOKE ALL ON teas_sold FROM CURRENT_USER;
            -- ALTER TABLE teas OWNER TO postgres;
            alter table if exists public.Teas
                owner to postgres;
            CREATE SCHEMA "Back room" AUTHORIZATION postgres;
            SET ROLE postgres; CREATE SEQUENCE tickets;
            """)));

        Assert.Contains("table teas, because line 3 ", await ExplainAsync(server, "ALTER TABLE teas ADD n int"), StringComparison.Ordinal);
        Assert.Contains("line 5 ", await ExplainAsync(server, "CREATE TABLE \"Back room\".pots ()"), StringComparison.Ordinal);
        Assert.Contains("line 6 ", await ExplainAsync(server, "SELECT nextval('tickets')"), StringComparison.Ordinal);
        Assert.Null(await ExplainAsync(server, "TABLE teas_sold"));
        Assert.Null(await ExplainAsync(server, "SELECT teas.price FROM teas"));
    }

    private static async Task<string?> ExplainAsync(PostgresServer server, string sql)
    {
        var failure = await Assert.ThrowsAsync<PostgresException>(() => server.Queue.MainDatabase.ExecuteAsync(sql));
        return server.OwnerHint.ExplainFailure(failure.ToString());
    }

    private PostgresSpec OnSharedServer(params SqlMigration[] migrations) =>
        new() { ExistingServer = _foreign.ConnectionString, Migrations = migrations };

    private async Task<SqlMigration> SaveAsync(string dump) => SqlMigration.FromFile(await WriteFileAsync("dump.sql", dump));

    private Task<string> DumpAsync(string sql, params string[] options) =>
        _dumps.GetOrAdd(string.Join(' ', [sql, .. options]), _ => CreateDumpAsync(sql, options));

    private async Task<string> CreateDumpAsync(string sql, string[] options)
    {
        var name = $"source_{Guid.NewGuid():N}";
        await _foreign.RunAsync($"CREATE DATABASE {name}");
        await _foreign.RunAsync(sql, name);
        var address = new NpgsqlConnectionStringBuilder(_foreign.ConnectionString);
        var (exitCode, dump) = await CommandRunner.RunAsync(
            PostgresInstallation.FindClients(programDirectory: null).GetPath("pg_dump"),
            [.. options, $"--dbname=host={address.Host} port={address.Port} user={address.Username} dbname={name}"],
            CancellationToken.None,
            new Dictionary<string, string> { ["PGPASSWORD"] = address.Password! });
        Assert.True(exitCode == 0, dump);
        return dump + "\n";
    }

    private sealed class TeaRoom : PostgresFixture
    {
        public TeaRoom(PostgresSpec spec) => InitialSpec = spec;
    }
}
