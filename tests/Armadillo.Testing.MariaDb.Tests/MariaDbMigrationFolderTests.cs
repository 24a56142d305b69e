using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class MariaDbMigrationFolderTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-mariadb-").FullName;
    private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public Task A_transaction_is_committed_where_the_tool_does_so_and_otherwise_fails_the_start() => CheckTransactionsAsync(null);

    [Fact]
    [Needs("mysql")]
    [MatrixOnly(nameof(A_transaction_is_committed_where_the_tool_does_so_and_otherwise_fails_the_start))]
    public Task MySQL_ends_transactions_in_the_same_way() => CheckTransactionsAsync(Prerequisites.MySqlServer);

    [Fact]
    public Task Files_that_share_a_client_have_their_own_sessions_and_errors() => CheckSessionsAsync(null);

    [Fact]
    [Needs("mysql")]
    [MatrixOnly(nameof(Files_that_share_a_client_have_their_own_sessions_and_errors))]
    public Task MySQL_keeps_the_files_apart_in_the_same_way() => CheckSessionsAsync(Prerequisites.MySqlServer);

    [Fact]
    [NeedsNoServer]
    public void A_file_that_a_folder_and_its_subfolder_both_supply_runs_once()
    {
        var subfolder = Directory.CreateDirectory(Path.Combine(_directory, "rows")).FullName;
        File.WriteAllText(Path.Combine(_directory, "V1__a.sql"), "SELECT 1;");
        File.WriteAllText(Path.Combine(_directory, "flyway.conf"), "");
        File.WriteAllText(Path.Combine(subfolder, "V2__b.sql"), "SELECT 2;");

        var spec = new MariaDbSpec { Migrations = [.. SqlMigration.FromDirectory(_directory), .. SqlMigration.FromDirectory(subfolder)] };

        Assert.Equal(["V1__a.sql", "V2__b.sql"], spec.Migrations.Select(migration => Path.GetFileName(migration.Name)));
    }

    [Fact]
    [NeedsNoServer]
    public void Included_files_are_inputs_of_the_spec()
    {
        File.WriteAllText(Path.Combine(_directory, "rows.csv"), "1", Encoding.UTF8);
        File.WriteAllText(Path.Combine(_directory, "part.sql"), "LOAD DATA LOCAL INFILE 'rows.csv' INTO TABLE t;", Encoding.UTF8);
        File.WriteAllText(Path.Combine(_directory, "main.sql"), "SOURCE part.sql;\r\n", Encoding.UTF8);
        ITopologySpec spec = new MariaDbSpec { Migrations = [SqlMigration.FromFile(Path.Combine(_directory, "main.sql"))] };

        Assert.Equal(["main.sql", "part.sql", "rows.csv"], spec.FindInputFiles().Select(Path.GetFileName));
    }

    private async Task CheckSessionsAsync(string? executable)
    {
        string[] scripts =
        [
            "CREATE TABLE t (n int); INSERT INTO t VALUES (1); SET @leak = 1, sql_mode = 'ANSI_QUOTES'; USE mysql",
            "INSERT INTO t VALUES (length(\"ab\") + ifnull(@leak, 0)) -- no semicolon",
            "DELIMITER //\nINSERT INTO t VALUES (3)//\nCREATE TEMPORARY TABLE t (other int)//",
            "INSERT INTO t (n) VALUES (4);\n" + (executable is null ? "/* MySQL would refuse a comment that is never closed" : ""),
            "INSERT INTO t VALUES (5);\nSET @all = (SELECT group_concat(n) FROM t);\nSIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = @all;",
            "SELECT never_reached;",
        ];
        foreach (var (index, script) in scripts.Index())
        {
            await File.WriteAllTextAsync(Path.Combine(_directory, $"{index}.sql"), script);
        }

        var spec = new MariaDbSpec { Executable = executable, Migrations = SqlMigration.FromDirectory(_directory), LoadTimeZones = false };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => _services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

        Assert.Contains("4.sql, line 3: ERROR 1644 (45000): 1,2,3,4,5", failure.Message, StringComparison.Ordinal);
    }

    private async Task CheckTransactionsAsync(string? executable)
    {
        await File.WriteAllTextAsync(
            Path.Combine(_directory, "1_a.sql"),
            "-- migrate:up\nCREATE TABLE t (id int PRIMARY KEY)\n-- migrate:down\nDROP TABLE t;\n"
            + "-- migrate:up\nSTART TRANSACTION; INSERT INTO t VALUES (1) -- no COMMIT\n-- migrate:down\n");
        await File.WriteAllTextAsync(Path.Combine(_directory, "notes.md"), "");
        var open = Path.Combine(_directory, ".open.sql");
        await File.WriteAllTextAsync(open, "DELIMITER //\nSTART TRANSACTION//\nINSERT INTO t VALUES (3)//\nexit\n");
        SqlMigration[] migrations =
        [
            .. SqlMigration.FromDirectory(_directory),

            // This one fails unless the row of the first is there, and leaves only a query uncommitted.
            SqlMigration.FromSql(
                "SET autocommit = 0; INSERT INTO t VALUES (2), ((SELECT 9 FROM t AS u WHERE id = 1)); COMMIT; SELECT * FROM t;"),
            SqlMigration.FromFile(open),
        ];
        var spec = new MariaDbSpec { Executable = executable, Migrations = migrations, LoadTimeZones = false };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => _services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

        Assert.Matches(@"(?s)\.open.sql leaves a transaction open.*rules of dbmate.*Order: 1_a.sql\..*notes.md", failure.Message);
    }
}
