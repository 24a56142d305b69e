using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>A script that must fail runs on an existing server, because a new one takes seconds to install.</summary>
[Collection(nameof(ForeignServer))]
public sealed class MariaDbMigrationTests(ForeignServer foreign) : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-mariadb-").FullName;
    private readonly ServiceProvider _services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData("SELECT nothing;", "main.sql, line 4002: ERROR 1054")]
    [InlineData("INSERT INTO t VALUES ('für');", "main.sql, line 4002 is the first")]
    public async Task A_failure_in_a_large_file_names_its_line(string last, string expected)
    {
        var rows = string.Concat(Enumerable.Repeat($"INSERT INTO t VALUES ('{new string('x', 300)}');\n", 4000));
        var script = Write("main.sql", $"CREATE TABLE t (c text); BEGIN;\n{rows}{last}", Encoding.Latin1);

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartOnHostAsync(script));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_means_what_it_means_to_the_client_and_rows_and_accounts_survive_a_kill()
    {
        Write("part.sql", "INSERT INTO t (name) VALUES ('part');", Encoding.Latin1);
        await using var topology = await StartAsync(
            Write("bom.sql", "CREATE TABLE t (name text, raw blob,\r\ndelimiter int);\r\nINSERT INTO t (name) VALUES ('Ł');",
                Encoding.UTF8),
            Write("wide.sql", "INSERT INTO t (name) VALUES ('ż');", Encoding.Unicode),
            Write("blob.sql", "-- für\nINSERT INTO t (raw) VALUES ('\u0089PNG\u00ff');\n-- migrate:down\nDROP TABLE t;", Encoding.Latin1),
            Write("latin.sql", "SET NAMES latin1;\nINSERT INTO t (name) VALUES ('ü');\nsource part.sql", Encoding.Latin1),
            Write("function.sql", "DELIMITER $$\nCREATE FUNCTION two() RETURNS int BEGIN RETURN 2; END$$ -- two\nDELIMITER ;",
                Encoding.UTF8));

        const string Query = "SELECT concat(group_concat(ifnull(name, hex(raw))), two()) FROM t";
        var (server, connectionString) = (topology.Instances[0], topology.Instances[0].Access["connectionString"]);
        Assert.Equal("Ł,ż,89504E47FF,ü,part2", await MariaDbQuery.RunAsync(connectionString, Query));
        await MariaDbQuery.RunAsync(connectionString, "CREATE USER root@'::1'; CREATE TABLE u (id int); INSERT INTO u VALUES (1)");

        await server.KillAsync();
        await server.RestartAsync();

        Assert.Equal("1", await MariaDbQuery.RunAsync(connectionString, "SELECT count(*) FROM u, mysql.global_priv WHERE host = '::1'"));
    }

    [Theory]
    [InlineData("DO 0;\n\nSELECT nothing;", "main.sql, line 3: ERROR 1054")]
    [InlineData("source part.sql\nDO 0;", "part.sql, line 2: ERROR 1054")]
    [InlineData("DO 0;\nCREATE TABLE t (id int COMMENT 'für');", "main.sql, line 2: the text is not valid UTF-8")]
    [InlineData("SET sql_mode = ''; CREATE TABLE t (c text);\nINSERT INTO t VALUES ('für');", "main.sql, line 2 is the first")]
    public async Task A_failure_names_file_and_line(string script, string expected)
    {
        Write("part.sql", "DO 0;\nSELECT nothing;", Encoding.Latin1);

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartOnHostAsync(Write("main.sql", script, Encoding.Latin1)));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("D~O~ ~0~;~", "main.sql, line 1: the text contains a zero byte")]
    [InlineData("\u00ff\u00feD~~\u00d8;~", "main.sql, line 1: the text is not valid UTF-16")]
    [InlineData("SET NAMES latin1;\nsource wide.sql", "wide.sql: the text is UTF-16")]
    [InlineData("CREATE TABLE t (c text); LOAD DATA LOCAL INFILE 'rows.csv' INTO TABLE t", "rows.csv, line 2 is the first")]
    public async Task A_file_in_another_encoding_is_named(string bytes, string expected)
    {
        Write("wide.sql", "DO 0;", Encoding.Unicode);
        Write("rows.csv", "Bern\nZürich\n", Encoding.Latin1);
        var main = Write("main.sql", bytes.Replace('~', '\0'), Encoding.Latin1);

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => StartOnHostAsync(main));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1,Bern\n1,Chur\n", "Duplicate entry '1'")]
    [InlineData("n/a,Bern\n", "Incorrect integer value: 'n/a'")]
    [InlineData("1,Bern,BE\n", "row 1")]
    public async Task Rows_that_the_server_changes_or_drops_fail_the_start_unless_the_script_accepts_that(string rows, string expected)
    {
        Write("rows.csv", rows, Encoding.ASCII);

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartOnHostAsync(Load("strict.sql", "")));

        Assert.Matches($"(?i)changed or dropped rows.*{expected}.*IGNORE INTO", failure.Message);
        await using var accepted = await StartOnHostAsync(Load("lenient.sql", "IGNORE"));

        SqlMigration Load(string name, string keyword) => Write(
            name,
            "CREATE TABLE t (id int PRIMARY KEY, c text);"
                + $"LOAD DATA LOCAL INFILE 'rows.csv' {keyword} INTO TABLE t FIELDS TERMINATED BY ','",
            Encoding.ASCII);
    }

    private Task<Topology> StartAsync(params SqlMigration[] migrations) =>
        _services.GetRequiredService<ITopologyStarter>().StartAsync(new MariaDbSpec { Migrations = migrations, LoadTimeZones = false });

    private Task<Topology> StartOnHostAsync(SqlMigration migration) => _services.GetRequiredService<ITopologyStarter>()
        .StartAsync(new MariaDbSpec { ExistingServer = foreign.Server.ConnectionString, Migrations = [migration] });

    private SqlMigration Write(string name, string text, Encoding encoding)
    {
        File.WriteAllText(Path.Combine(_directory, name), text, encoding);
        return SqlMigration.FromFile(Path.Combine(_directory, name));
    }
}
