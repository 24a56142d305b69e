using System.Text;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

public sealed class MigrationEncodingTests : ServerTestBase
{
    private const string DownPart = "-- migrate:down\r\nDROP TABLE t;\r\n";

    [Theory]
    [MatrixData("")]
    [InlineData(DownPart)]
    public async Task Files_that_differ_only_in_bytes_of_Latin_1_have_their_own_results(string end)
    {
        foreach (var name in new[] { "é", "ü" })
        {
            var sql = $"SET client_encoding = 'LATIN1';\nCREATE TABLE t AS SELECT '{name}\r\n'::text AS name;\n{end}";

            Assert.Equal($"{name}\r\n", await ReadNameAsync(Encoding.Latin1.GetBytes(sql)));
        }
    }

    [Fact]
    public async Task Large_files_that_differ_in_one_row_have_their_own_results()
    {
        var rows = string.Concat(Enumerable.Repeat(new string('a', 300) + "\n", 2000));
        foreach (var name in new[] { "y", "z" })
        {
            var sql = $"CREATE TABLE r (a text);\nCOPY r FROM stdin;\n{rows}{name}\n{rows}\\.\n"
                + $"CREATE TABLE t AS SELECT max(a) || count(*) AS name FROM r;\n{DownPart}";

            Assert.Equal($"{name}4001", await ReadNameAsync(Encoding.ASCII.GetBytes(sql)));
        }
    }

    [Fact]
    public async Task A_file_with_a_byte_order_mark_and_a_down_part_finds_what_it_includes()
    {
        await WriteFileAsync("table.sql", "CREATE TABLE t AS SELECT 'Łukasz'::text AS name;");

        Assert.Equal("Łukasz", await ReadNameAsync(Encoding.UTF8.GetBytes($"\uFEFF-- migrate:up\r\n\\ir table.sql\r\n{DownPart}")));
    }

    [Theory]
    [InlineData("", "a.sql:2: ERROR")]
    [InlineData(DownPart, "a.sql' failed: line 2: ERROR")]
    public async Task Bytes_that_are_not_valid_are_an_error_with_file_and_line(string end, string expected)
    {
        var script = Encoding.Latin1.GetBytes($"SELECT 1;\nCREATE TABLE t AS SELECT 'é' AS name;\n{end}");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => ReadNameAsync(script));

        Assert.Contains($"{expected}:  invalid byte sequence", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\uFEFF")]
    [InlineData("")]
    public async Task UTF_16_is_refused(string mark)
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => ReadNameAsync(Encoding.Unicode.GetBytes($"{mark}SELECT 1;\n")));

        Assert.Contains("a.sql', line 1: psql cannot read UTF-16", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Half_of_a_surrogate_pair_is_refused()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(Migration.FromSql("SELECT 1;\nSELECT '\uD800'")));

        Assert.Contains("Migration 'SQL', line 2:", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_byte_order_mark_of_copied_data_is_an_input()
    {
        Migration[] migrations = [Migration.FromFile(await WriteFileAsync("a.sql", "\\copy t from 'data.csv'\n"))];
        await WriteFileAsync("data.csv", "cat\n");
        var before = Migration.FindInputs(migrations);

        await WriteFileAsync("data.csv", "\uFEFFcat\n");

        Assert.NotEqual(before, Migration.FindInputs(migrations));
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

    private async Task<string?> ReadNameAsync(byte[] script)
    {
        var path = Path.Combine(Root, "a.sql");
        await File.WriteAllBytesAsync(path, script);
        await using var server = await StartAsync(Migration.FromFile(path));
        await using var database = await server.CreateDatabaseAsync();
        return await database.ExecuteScalarAsync<string>("SELECT name FROM t");
    }
}
