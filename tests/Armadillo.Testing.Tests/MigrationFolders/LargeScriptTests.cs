using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Tests.MigrationFolders;

public sealed class LargeScriptTests : IDisposable
{
    private const string Insert = "INSERT INTO t VALUES (#, '~');\n";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, "COPY t (a, b) FROM stdin;\r\n", "#\tit's; ~\\N\r\n", "\\.\r\n")]
    [InlineData(false, "\\copy t from stdin\n", "#\t~\n", "\\.\n")]
    [InlineData(false, "", "INSERT INTO t VALUES (-#.5e-3, E'\\';', '\\', $a$;'\n$a$, lower('~')) ON CONFLICT DO NOTHING;\n", "")]
    [InlineData(false, "", "INSERT INTO t VALUES (#, 'Title\n---\n~\r\n-- \r\nAnn');\n", "")]
    [InlineData(false, "", "SELECT pg_catalog.lowrite(0, '\\x#~');\n", "")]
    [InlineData(false, "INSERT INTO t VALUES ('", "#~\n", "');")]
    [InlineData(true, "/*!40101 SET NAMES utf8 */;\nINSERT INTO `t` VALUES\n", "(#,'it\\'s; ''~',_binary '\0',0x#F),\n", "(NULL);")]
    [InlineData(true, "", "INSERT INTO a VALUES (#),(#); UPDATE b SET c = '~' WHERE id = #;\n", "")]
    public void Rows_stay_in_the_file_and_are_written_with_their_lines(bool hasBackticks, string head, string row, string tail)
    {
        var sql = $"{head}{Repeat(row)}{tail}\nDROP TABLE u;";

        var script = ScriptFile.Read(_folder.Write("a.sql", sql), hasBackticks ? SqlDialect.Backticks : SqlDialect.DollarQuotes);

        Assert.InRange(script.Text.Length, 1, 2000);
        Assert.Equal(sql, Expand(script, script.Text));
        Assert.Equal(sql.AsSpan().Count('\n') + 1, ScriptFile.GetLine(script.Text, script.Text.IndexOf("DROP", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("INSERT INTO other.t VALUES (1, 'a')")]
    [InlineData("INSERT INTO t VALUES (1, 'a'), (2, now())")]
    [InlineData("INSERT INTO t VALUES (1, 'today')")]
    [InlineData("INSERT INTO t VALUES (1, 'a\n-- Down\n')")]
    [InlineData("INSERT INTO t VALUES (1, '\0')")]
    [InlineData("/* COPY t FROM stdin;\n*/\n\\i part.sql\nCOMMIT")]
    public void What_differs_in_more_than_its_values_is_in_the_text(string statement)
    {
        var path = _folder.Write("a.sql", $"{Repeat(Insert)}{statement};\n{Repeat(Insert)}");

        Assert.Contains(statement, ScriptFile.Read(path, SqlDialect.DollarQuotes).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("INSERT INTO t VALUES (#, '~\n-- Ann');\n", "begin with --")]
    [InlineData("INSERT INTO t VALUES (#, \"#~\");\n", "double quotes")]
    [InlineData("INSERT INTO t VALUES (#, '${name}~');\n", "placeholders")]
    public void Rows_that_cannot_stay_in_the_file_and_do_not_fit_into_memory_are_refused_with_the_reason(string row, string reason)
    {
        var path = _folder.Write("a.sql", Repeat(row));
        var placeholder = new Regex(@"\A\$\{");
        var scan = KnownScans.GetOrScan(() => File.OpenRead(path), SqlDialect.Backticks, placeholder);

        var failure = Assert.Throws<InvalidDataException>(() => Check(availableBytes: scan.Length));

        Assert.Null(Check(availableBytes: scan.Length * 100));
        Assert.Contains("may not fit", Check(availableBytes: scan.Length * 10), StringComparison.Ordinal);
        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);

        string? Check(long availableBytes) => UnstreamedRows.Check(() => File.OpenRead(path), scan, placeholder, availableBytes);
    }

    [Theory]
    [InlineData(MigrationTool.Flyway, "V1__a.sql", "", "INSERT INTO t VALUES (1, 'a ${name}');\n")]
    [InlineData(MigrationTool.DbUp, "a.sql", "", "INSERT INTO t VALUES (1, 'a$name$b');\n")]
    [InlineData(MigrationTool.Tern, "1_a.sql", "", "INSERT INTO t VALUES (1, '{{.name}}');\n---- create above / drop below ----\n")]
    [InlineData(MigrationTool.Goose, "1_a.sql", "-- +goose Up\n-- +goose ENVSUB ON\n", "INSERT INTO t VALUES (1, '$name');\n")]
    [InlineData(MigrationTool.Goose, "1_a.sql", "-- +goose Down\n", "-- +goose Up\n")]
    public void The_rules_of_a_tool_give_what_they_give_for_the_whole_text(MigrationTool tool, string name, string head, string middle)
    {
        _folder.Write(name, head + Repeat(Insert) + middle + Repeat(Insert));
        var migration = SqlMigration.FromTool(tool, _folder.FullPath, new Dictionary<string, string> { ["name"] = "tea" })[0];

        var (file, parts) = migration.FolderMigration!.ReadAbridged(SqlDialect.DollarQuotes);

        Assert.InRange(file.Text.Length, 1, 2000);
        Assert.Equal(migration.FolderMigration.Read(), parts.Select(part => part with { Text = Expand(file, part.Text) }));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_compressed_file_with_a_byte_order_mark_is_streamed(string encoding)
    {
        var sql = Repeat("INSERT INTO t VALUES (#, 'ż~');\n");
        var path = _folder.Write("a.sql.gz");
        using (var writer = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.Fastest), Encoding.GetEncoding(encoding)))
        {
            writer.Write(sql);
        }

        var script = ScriptFile.Decode(path, SqlDialect.DollarQuotes);

        Assert.True(script is { IsAbridged: true, IsVerbatim: false });
        Assert.Equal(sql, Expand(script, script.Text));
    }

    [Theory]
    [InlineData("INSERT INTO t VALUES ('")]
    [InlineData("CREATE VIEW v AS SELECT ('")]
    public void A_statement_past_the_limit_is_refused_with_its_line(string start)
    {
        using var script = new MemoryStream(Encoding.ASCII.GetBytes($"SELECT 1;\n\n{start}{Repeat("~\n")}');"));
        var scanner = new RowScanner(script, SqlDialect.DollarQuotes, placeholder: null) { StatementLimit = 1 << 20 };

        var failure = Assert.Throws<InvalidDataException>(scanner.Scan);

        Assert.StartsWith("line 3: the statement or row is longer than 1 MiB", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Returns over 1 MiB of rows, with a number for # and a long text for ~.</summary>
    private static string Repeat(string row) => string.Concat(Enumerable.Range(1, 4000).Select(number =>
        row.Replace("#", $"{number}", StringComparison.Ordinal).Replace("~", new string('x', 300), StringComparison.Ordinal)));

    private static string Expand(ScriptFile script, string text)
    {
        using var target = new MemoryStream();
        script.Write(text, target);
        return Encoding.UTF8.GetString(target.ToArray());
    }
}
