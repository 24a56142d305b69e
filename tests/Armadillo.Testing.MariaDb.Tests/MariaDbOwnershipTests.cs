using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class ForeignMariaDb() : MariaDbFixture(SqlMigration.FromSql(ExistingServerChecks.ForeignData))
{
    /// <summary>The time zones would be most of each dump.</summary>
    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { LoadTimeZones = false };
}

/// <summary>On an existing server, the kit changes only what it can prove it created.</summary>
[Slow]
public sealed class MariaDbOwnershipTests(MariaDbServer host) : IClassFixture<ForeignMariaDb>
{
    private readonly ExistingServerChecks _checks = new(host, "mariadb-dump");
    private readonly DeveloperServer _developer = new(host, "mariadb");

    private MariaDbSpec Named => _checks.Spec with { Database = "shop", User = "clerk" };

    [Fact]
    public Task Foreign_data_survives_overlapping_and_killed_runs() =>
        _checks.AssertLeavesNoTraceAsync(new SeededRuns(_developer, _checks.Spec, seed: 7).AssertForeignDataStaysAsync);

    [Fact]
    public async Task A_database_and_a_user_that_others_have_created_again_are_neither_reset_nor_dropped()
    {
        await using (var tests = new TestSeries<ExistingServerChecks.Guest>(() => new(Named)))
        {
            var output = await tests.RunAsync(() => _developer.RunAsync(
                "DROP DATABASE shop; CREATE DATABASE shop; CREATE TABLE shop.notes AS SELECT 7 AS id; DROP USER clerk; CREATE USER clerk"));

            Assert.Equal("7", await _developer.RunAsync("SELECT id FROM shop.notes"));
            Assert.Contains("cannot prove", output, StringComparison.Ordinal);
        }

        Assert.Equal("7", await _developer.RunAsync("SELECT id FROM shop.notes, mysql.user WHERE user = 'clerk'"));
    }

    [Fact]
    public async Task A_restored_database_and_a_renamed_user_of_a_killed_run_stay()
    {
        await using var killed = await KitTopology.StartAsync(Named);
        await _developer.KillAsync(killed);
        var dump = await _developer.DumpAsync("shop");
        await _developer.RunAsync("DROP DATABASE shop; RENAME USER clerk TO kept");
        await _developer.LoadAsync("shop", dump);

        await using var next = await KitTopology.StartAsync(_checks.Spec);

        Assert.Equal("1", await _developer.RunAsync("SELECT id FROM shop.items, mysql.user WHERE user = 'kept'"));
        Assert.Contains(next.Instance.Plan.Lease!.Notes, note => note.Contains("'shop' stays", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_database_of_a_killed_run_stays_when_the_developer_has_written_to_it()
    {
        await using var killed = await KitTopology.StartAsync(Named);
        await _developer.KillAsync(killed);
        await _developer.RunAsync("UPDATE shop.items SET id = 42");

        await using var next = await KitTopology.StartAsync(_checks.Spec);

        Assert.Equal("42", await _developer.RunAsync("SELECT id FROM shop.items"));
        Assert.Contains(next.Instance.Plan.Lease!.Notes, note => note.Contains("'shop' of a killed test run", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_marks_of_released_versions_are_reported_but_prove_nothing()
    {
        const string Lease = "armadillo_0123456789ab165b0eda";
        await _developer.RunAsync($"""
            CREATE DATABASE {Lease}_1; CREATE DATABASE shop; CREATE USER clerk; GRANT SHOW VIEW ON {Lease}_0.* TO clerk;
            CREATE PROCEDURE shop.{Lease}() COMMENT 'Armadillo.Testing removes the database 73686F70' SQL SECURITY INVOKER DO 0
            """);

        await _checks.AssertLeavesNoTraceAsync(async () =>
        {
            await using var run = await KitTopology.StartAsync(_checks.Spec);
            Assert.Equal(3, run.Instance.Plan.Lease!.Notes.Count);
        });
    }

    [Fact]
    public async Task An_account_of_the_same_name_keeps_its_connections_and_others_keep_their_privileges()
    {
        await using var run = await KitTopology.StartAsync(Named);
        var copy = await run.TakeAsync<TestMariaDb>();
        await _developer.RunAsync($"CREATE USER clerk@'127.0.0.1' IDENTIFIED BY 'theirs'; GRANT SELECT ON {copy.Name}.* TO them");
        var login = new MySqlConnectionStringBuilder(copy.ConnectionString) { Password = "theirs", Database = "", Pooling = false };
        await using var connection = new MySqlConnection(login.ConnectionString);
        await connection.OpenAsync();

        await copy.DisposeAsync();
        await run.Topology.StopAsync();

        Assert.Equal("clerk@127.0.0.1", await MariaDbQuery.RunAsync(connection, "SELECT current_user()"));
        Assert.Contains(copy.Name, await _developer.ShowGrantsAsync("them"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Migrations_cannot_reach_outside_of_their_database_even_for_a_superuser()
    {
        await _developer.RunAsync("CREATE DATABASE open; CREATE TABLE open.notes AS SELECT 1 AS id; GRANT ALL ON open.* TO PUBLIC");
        string[] scripts =
        [
            "USE theirs; DELETE FROM notes", "DELETE FROM theirs.notes", "\\r theirs\nDELETE FROM notes", "DROP DATABASE theirs",
            "CREATE DATABASE another", "DROP USER them", "SET GLOBAL max_connections = 99",
            "CREATE DEFINER = root@'%' PROCEDURE wipe() DELETE FROM `theirs`.`notes`;\nCALL wipe()",
            "connect open\nDELETE FROM notes", "UPDATE open.notes SET id = 2", "DROP SCHEMA IF EXISTS `open`",
        ];
        var code = SqlMigration.FromCode("code", static (address, _) => MariaDbQuery.RunAsync(address, "DELETE FROM theirs.notes"));

        await _checks.AssertLeavesNoTraceAsync(async () =>
        {
            foreach (var migration in scripts.Select(SqlMigration.FromSql).Append(code))
            {
                var error = await Assert.ThrowsAnyAsync<Exception>(
                    () => KitTopology.StartAsync(_checks.Spec with { Superuser = true, Migrations = [migration] }));
                Assert.Matches("denied|reaches outside", error.Message);
            }
        });
    }

    [Fact]
    public Task A_superuser_gets_global_privileges_after_the_migrations() => _checks.AssertConfinesSuperuserAsync();

    [Fact]
    public async Task The_privilege_that_the_binary_log_requires_does_not_let_a_script_change_the_server()
    {
        await using var logging = await KitTopology.StartAsync(new MariaDbSpec { Arguments = ["--log-bin"], LoadTimeZones = false });
        var spec = new ExistingServerChecks(logging.Get<MariaDbServer>(), "mariadb-dump").Spec with { Superuser = true };
        await using var withTrigger = await KitTopology.StartAsync(spec);

        var error = await Assert.ThrowsAnyAsync<Exception>(() => KitTopology.StartAsync(
            spec with { Migrations = [SqlMigration.FromSql("DO 0;\n/*!50001 SET @@GLOBAL.max_connections = 99 */")] }));

        Assert.Contains("line 2: 'SET @@GLOBAL.max_connections =' reaches outside", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_dump_may_create_its_own_database_again_and_name_a_definer() => _checks.AssertLeavesNoTraceAsync(async () =>
    {
        const string Dump = """
            /*!40000 DROP DATABASE IF EXISTS `shop`*/; CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop`; USE `shop`;
            CREATE TABLE theirs (id int,
                shutdown text); INSERT INTO theirs VALUES (1, "never use mysql");
            CREATE DEFINER = root@'%' VIEW total AS SELECT theirs.id AS n FROM theirs;
            """;
        var spec = Named with { Superuser = true, Migrations = [SqlMigration.FromSql(Dump)] };
        await using var tests = new TestSeries<ExistingServerChecks.Guest>(() => new(spec));

        var output = await tests.RunAsync(() => MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "DROP VIEW total"));

        Assert.DoesNotContain("fresh topology", output, StringComparison.Ordinal);
        Assert.Equal("1", await _developer.RunAsync("SELECT n FROM shop.total"));
    });
}
