using System.Text;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

public sealed class MigrationEncodingTests : ServerTestBase
{
    private const string DownPart = "-- migrate:down\r\nDROP TABLE t;\r\n";

    [Theory]
    [InlineData("")]
    [InlineData(DownPart)]
    public async Task Files_that_differ_only_in_bytes_of_Latin_1_have_their_own_results(string end) => AssertMissesCache(
        FindKey(await SaveAsync("a.sql", ComposeLatin1("é", end))), FindKey(await SaveAsync("a.sql", ComposeLatin1("ü", end))));

    [Fact]
    public async Task Large_files_that_differ_in_one_row_have_their_own_results() =>
        AssertMissesCache(FindKey(await SaveAsync("a.sql", ComposeLarge("y"))), FindKey(await SaveAsync("a.sql", ComposeLarge("z"))));

    [Fact]
    public async Task Files_with_a_down_part_keep_their_Latin_1_their_many_rows_and_what_they_include_after_a_byte_order_mark()
    {
        await WriteFileAsync("row.sql", "INSERT INTO t VALUES ('Łukasz');");

        await using var server = await StartAsync(
            SqlMigration.FromSql("CREATE TABLE t (name text)"),
            await SaveAsync("latin.sql", ComposeLatin1("é", DownPart)),
            await SaveAsync("large.sql", ComposeLarge("y")),
            await SaveAsync("mark.sql", Encoding.UTF8.GetBytes($"\uFEFF-- migrate:up\r\n\\ir row.sql\r\n{DownPart}")));

        var names = await server.Queue.MainDatabase.ExecuteScalarAsync<string[]>("SELECT array_agg(name) FROM t");
        Assert.Equal(["é\r\n", "y4001", "Łukasz"], names!);
    }

    [Theory]
    [InlineData("", "a.sql:2: ERROR")]
    [InlineData(DownPart, "a.sql' failed: line 2: ERROR")]
    public async Task Bytes_that_are_not_valid_are_an_error_with_file_and_line(string end, string expected)
    {
        var script = Encoding.Latin1.GetBytes($"SELECT 1;\nCREATE TABLE t AS SELECT 'é' AS name;\n{end}");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => RunAsync(script));

        Assert.Contains($"{expected}:  invalid byte sequence", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\uFEFF")]
    [InlineData("")]
    public async Task UTF_16_is_refused(string mark)
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => RunAsync(Encoding.Unicode.GetBytes($"{mark}SELECT 1;\n")));

        Assert.Contains("a.sql', line 1: psql cannot read UTF-16", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Half_of_a_surrogate_pair_is_refused()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(SqlMigration.FromSql("SELECT 1;\nSELECT '\uD800'")));

        Assert.Contains("Migration 'SQL', line 2:", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_byte_order_mark_of_copied_data_is_an_input()
    {
        SqlMigration[] migrations = [SqlMigration.FromFile(await WriteFileAsync("a.sql", "\\copy t from 'data.csv'\n"))];
        await WriteFileAsync("data.csv", "cat\n");
        var before = FindInputs(migrations);

        await WriteFileAsync("data.csv", "\uFEFFcat\n");

        Assert.NotEqual(before, FindInputs(migrations));
    }

    [Fact]
    public async Task The_copy_for_a_container_changes_only_the_paths_in_commands()
    {
        var data = await WriteFileAsync("scripts/data.csv", "");
        var script = Path.Combine(Root, "scripts", "a.sql");
        await File.WriteAllBytesAsync(script, Compose(data));
        var copy = new ScriptCopy([script, data], Path.Combine(Root, "scripts"), Path.Combine(Root, "copy"));

        await copy.WriteAsync(withFiles: true, CancellationToken.None);

        Assert.Equal(Compose(copy.GetPath(data)), await File.ReadAllBytesAsync(copy.GetPath(script)));

        byte[] Compose(string path) => Encoding.Latin1.GetBytes($"SELECT 'é', '{data}';\r\n\\copy t from '{path}'\r\n");
    }

    private static byte[] ComposeLatin1(string name, string end) =>
        Encoding.Latin1.GetBytes($"SET client_encoding = 'LATIN1';\nINSERT INTO t VALUES ('{name}\r\n');\n{end}");

    private static byte[] ComposeLarge(string name)
    {
        var rows = string.Concat(Enumerable.Repeat(new string('a', 300) + "\n", 2000));
        return Encoding.ASCII.GetBytes($"CREATE TABLE r (a text);\nCOPY r FROM stdin;\n{rows}{name}\n{rows}\\.\n"
            + $"INSERT INTO t SELECT max(a) || count(*) FROM r;\n{DownPart}");
    }

    private async Task<SqlMigration> SaveAsync(string name, byte[] script)
    {
        await File.WriteAllBytesAsync(Path.Combine(Root, name), script);
        return SqlMigration.FromFile(Path.Combine(Root, name));
    }

    private async Task RunAsync(byte[] script) => await (await StartAsync(await SaveAsync("a.sql", script))).DisposeAsync();
}
