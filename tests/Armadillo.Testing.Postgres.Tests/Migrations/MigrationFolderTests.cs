using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Postgres.Migrations;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

public sealed class MigrationFolderTests : ServerTestBase
{
    private string Folder => Path.Combine(Root, "db");

    [Fact]
    public async Task A_file_that_a_folder_and_its_subfolder_both_supply_runs_once()
    {
        await WriteFileAsync("db/V1__a.sql", "CREATE TABLE t (n int);");
        await WriteFileAsync("db/rows/V2__b.sql", "INSERT INTO t VALUES (1);");

        var spec = new PostgresSpec
        {
            Migrations = [.. SqlMigration.FromTool(MigrationTool.Flyway, Folder), .. SqlMigration.FromDirectory($"{Folder}/rows")],
        };

        Assert.Equal(["V1__a.sql", "V2__b.sql"], spec.Migrations.Select(migration => Path.GetFileName(migration.Name)));
    }

    [Fact]
    public async Task Each_file_gets_the_transaction_of_its_tool_and_a_new_value_is_not_served_from_the_cache()
    {
        await WriteFileAsync("db/V1__a.sql", "CREATE SCHEMA shop; SET LOCAL search_path = shop; CREATE TABLE t (name text)");
        await WriteFileAsync("db/V2__b.sql", "CREATE INDEX CONCURRENTLY ON shop.t (name);");
        await WriteFileAsync("db/V3__c.sql", "BEGIN; INSERT INTO shop.t VALUES ('${owner}');");
        await WriteFileAsync(
            "more/1_a.sql",
            "-- migrate:up\nCREATE TEMP TABLE u ON COMMIT DROP AS TABLE shop.t;\nINSERT INTO shop.t TABLE u\n-- migrate:down\nSELECT 1/0;\n"
            + "-- migrate:up transaction:false\nVACUUM shop.t;\n-- migrate:down\n");

        await using var server = await StartAsync([.. ReadFlyway("Zoë"), .. SqlMigration.FromDirectory(Path.Combine(Root, "more"))]);

        Assert.Equal("ZoëZoë", await server.Queue.MainDatabase.ExecuteScalarAsync<string>("SELECT string_agg(name, '') FROM shop.t"));
        Assert.Contains(server.Topology.Events.Events, item => item is Note { Text: "Order: V1__a.sql, V2__b.sql, V3__c.sql." });
        AssertMissesCache(FindKey(ReadFlyway("Zoë")), FindKey(ReadFlyway("Ann")));

        SqlMigration[] ReadFlyway(string owner) =>
            [.. SqlMigration.FromTool(MigrationTool.Flyway, Folder, new Dictionary<string, string> { ["owner"] = owner })];
    }

    [Fact]
    public async Task Files_that_share_a_client_behave_as_in_sessions_of_their_own_and_an_error_names_its_file()
    {
        string[] scripts =
        [
            "CREATE TABLE t AS SELECT pg_backend_pid() AS pid, 'a' AS n; CREATE TEMP TABLE t (); SET search_path = pg_temp -- no semicolon",
            "INSERT INTO t VALUES (pg_backend_pid(), 'b'); BEGIN; SET ROLE pg_monitor",
            "INSERT INTO t VALUES (pg_backend_pid(), 'c'); SET ROLE pg_monitor",
            "SET shop.tenant = 'leak'; ALTER ROLE CURRENT_USER SET work_mem = '5MB'",
            "INSERT INTO t VALUES (0, coalesce(current_setting('shop.tenant', true), current_setting('work_mem')))",
            "SELECT 1;\nSELECT (string_agg(n, '') || count(DISTINCT pid))::int FROM t;",
            "SELECT never_reached;",
        ];
        List<SqlMigration> migrations = [];
        foreach (var (index, script) in scripts.Index())
        {
            migrations.Add(SqlMigration.FromFile(await WriteFileAsync($"db/{index}.sql", script)));
        }

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync([.. migrations]));

        var expected = $"{Path.Combine(Folder, "5.sql")}:2: ERROR:  invalid input syntax for type integer: \"abc5MB2\"";
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("UPDATE t SET n = 1; SELECT set_config('search_path', '', false)", "5")]
    [InlineData("\\set a 1", "2 1 2")]
    [InlineData("LOAD 'auto_explain'", "2 1 2")]
    [InlineData("CREATE EXTENSION citext", "2 1 2")]
    [InlineData("DO $$ BEGIN EXECUTE format('alter database %I SET work_mem = 99', current_database()); END $$", "2 1 2")]
    [InlineData("CREATE FUNCTION f() RETURNS text RETURN set_config('shop.tenant', '1', false)", "2 1 1 1")]
    [InlineData("\\i other.sql", "2 1 1 1")]
    [NeedsNoServer]
    public void No_session_is_shared_after_what_DISCARD_ALL_does_not_undo(string sql, string expected)
    {
        string[] scripts = ["SELECT 1", "SELECT 2", sql, "SELECT 3", "SELECT 4"];

        var groups = SessionSharing.Group(scripts.Select(script => Migration.Of(SqlMigration.FromSql(script))), loners: []);

        Assert.Equal(expected, string.Join(' ', groups.Select(group => group.Count)));
    }

    [Fact]
    public async Task A_script_that_leaves_changes_uncommitted_fails_the_start()
    {
        var reader = SqlMigration.FromFile(await WriteFileAsync("read.sql", "\\set AUTOCOMMIT off\nCREATE TABLE a (); COMMIT; TABLE a;"));
        var writer = SqlMigration.FromSql("\\o /dev/null\nBEGIN; CREATE TABLE t ();");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(reader, writer));

        Assert.Contains("Migration 'SQL' leaves a transaction open", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ignored_error_that_aborts_the_transaction_of_the_tool_fails_the_start()
    {
        await WriteFileAsync("db/V1__a.sql", "\\set ON_ERROR_STOP off\nBEGIN;\nCREATE TABLE t ();\nDROP TABLE missing;\n");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync([.. SqlMigration.FromDirectory(Folder)]));

        Assert.Contains("transaction is aborted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_the_server_rejects_in_a_transaction_fails_with_the_line_that_leaves_it_out()
    {
        await WriteFileAsync("db/1_a.sql", "SET CONSTRAINTS ALL DEFERRED; VACUUM pg_am;");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync([.. SqlMigration.FromDirectory(Folder)]));

        Assert.Matches(@"(?s)cannot run inside a transaction.*FromTool\(MigrationTool\.ImageEntryPoint", failure.Message);
    }

    [Fact]
    public async Task A_failed_start_shows_the_tool_the_order_and_what_was_skipped()
    {
        await WriteFileAsync("db/V1__a.sql", "CREATE TABLE t ();\nGRANT SELECT ON t TO authenticated;");
        await WriteFileAsync("db/V2__b.sql", "");
        await WriteFileAsync("db/beforeClean.sql", "");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync([.. SqlMigration.FromDirectory(Folder)]));

        Assert.Matches(
            @"(?s)V1__a.sql:2: ERROR.*Supabase provides.*rules of Flyway.*Order: V1__a.sql, V2__b.sql\..*Skipped .*: beforeClean.sql",
            failure.Message);
    }

    [Fact]
    public async Task The_failure_bundle_shows_how_the_folder_was_read_also_after_a_start_from_the_cache()
    {
        await WriteFileAsync("db/1_a.up.sql", "CREATE TABLE t ();");
        await WriteFileAsync("db/1_a.down.sql", "DROP TABLE t;");
        var spec = await CreateCachedSpecAsync([.. SqlMigration.FromDirectory(Folder)]);

        for (var start = 0; start < 2; start++)
        {
            await using var server = await KitTopology.StartAsync(spec);

            Assert.Matches(
                @"(?s)rules of golang-migrate.*Order: 1_a.up.sql\..*Skipped .*: 1_a.down.sql",
                await server.DescribeAsync("PostgreSQL migrations"));
        }
    }

    [Theory]
    [InlineData("BEGIN; CREATE TABLE t ();\n\\connect other\n", true)]
    [InlineData("BEGIN; SELECT 1 AS n \\gset\nCOMMIT;\n\\c other\nBEGIN;\n\\copy t from 'a.csv'\nCOMMIT;", false)]
    [NeedsNoServer]
    public void A_new_connection_inside_a_transaction_is_noticed(string sql, bool expected) =>
        Assert.Equal(expected, TransactionNeeds.ReconnectsInTransaction(sql));

    [Fact]
    public async Task An_archive_of_pg_dump_is_named_as_such()
    {
        var dump = SqlMigration.FromFile(await WriteFileAsync("shop.dump", "PGDMP\u0001\u000e\0\u0004"));

        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(dump));

        Assert.Contains("pg_restore", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("BEGIN; CREATE TABLE t ();")]
    [InlineData("-- Down migration: by hand\nCREATE TABLE t ();")]
    [InlineData("CREATE TABLE t ();\n-- //@UNDO\nDROP TABLE t;")]
    public async Task A_file_that_release_28be4379_misread_has_other_inputs(string sql)
    {
        var file = await WriteFileAsync("a.sql", sql);

        Assert.NotEqual(["a.sql", sql, ""], FindInputs([SqlMigration.FromFile(file)]));
    }

    [Fact]
    public async Task A_file_has_other_inputs_with_the_rules_of_a_tool_than_alone()
    {
        var file = await WriteFileAsync("db/V1__a.sql", "SET LOCAL search_path = shop;");

        Assert.NotEqual(FindInputs([SqlMigration.FromFile(file)]), FindInputs(SqlMigration.FromDirectory(Folder)));
    }

    [Theory]
    [InlineData(ScriptTransaction.ByTool, "INSERT INTO t VALUES ('; VACUUM'); -- ; VACUUM", true)]
    [InlineData(ScriptTransaction.ByTool, "COPY t FROM stdin;\nit's\n\\.\n/* a */ vacuum t", false)]
    [InlineData(ScriptTransaction.ByTool, "ALTER TYPE mood ADD VALUE 'glad';", false)]
    [InlineData(ScriptTransaction.ByTool, "SET LOCAL search_path = shop; ALTER TYPE mood ADD VALUE 'glad';", true)]
    [InlineData(ScriptTransaction.ByTool, "DO $$ BEGIN DELETE FROM t; COMMIT; END $$;", false)]
    [InlineData(ScriptTransaction.ByTool, "SET LOCAL search_path = shop;\n\\connect other\n", false)]
    [InlineData(ScriptTransaction.ByTool, "\\set ON_ERROR_STOP off\nDROP TABLE t;", false)]
    [InlineData(ScriptTransaction.ByTool, "ALTER TYPE m ADD VALUE 'a'; SELECT set_config('role', current_setting('a.b'), true);", true)]
    [InlineData(ScriptTransaction.ByTool, "CREATE TABLE t (); BEGIN; DELETE FROM t; ROLLBACK;", false)]
    [InlineData(ScriptTransaction.IfNeeded, "SET LOCAL lock_timeout = '5s'; CREATE INDEX CONCURRENTLY ON t (n);", false)]
    [InlineData(ScriptTransaction.IfNeeded, "CREATE TABLE t ();", false)]
    [InlineData(ScriptTransaction.IfNeeded, "LOCK TABLE t;", true)]
    [InlineData(ScriptTransaction.IfNeeded, "VACUUM; BEGIN; LOCK TABLE t; COMMIT;", false)]
    [InlineData(ScriptTransaction.None, "LOCK TABLE t;", false)]
    [NeedsNoServer]
    public void The_statements_decide_where_the_tool_leaves_a_choice(ScriptTransaction transaction, string sql, bool expected) =>
        Assert.Equal(expected, TransactionNeeds.GetsTransaction(new ScriptPart(sql, transaction)));
}
