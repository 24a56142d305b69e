using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Tests.MigrationFolders;

public sealed class QuotedMarkerTests
{
    private const string Down = "\n-- migrate:down\nDROP TABLE t; SELECT 1 end; -- it's gone\n";

    [Theory]
    [InlineData(false, "INSERT INTO t VALUES ('a\n-- +goose Up\nb\n-- +goose Down\nc');")]
    [InlineData(false, "COPY t FROM stdin;\r\nit's\r\n-- migrate:down\r\n\\.\r\nCREATE TABLE later ();")]
    [InlineData(false, "\\copy t from stdin\n-- migrate:down\n\\.\n\\echo it's done")]
    [InlineData(false, "CREATE FUNCTION f() RETURNS void AS $a$ BEGIN\n-- up\nUPDATE t SET n = 1;\n-- down\nDELETE FROM t; END $a$")]
    [InlineData(false, "CREATE PROCEDURE p() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END;\n-- migrate:down\nDELETE FROM t; END;")]
    [InlineData(false, "SELECT '\\', E'\\'\n-- Down Migration\nDROP TABLE t;'")]
    [InlineData(true, "# it's a page\nINSERT INTO t VALUES ('it\\'s\n-- migrate:down\n', \"\n-- //@UNDO\n\");")]
    [InlineData(true, "DELIMITER $$\nCREATE PROCEDURE p() BEGIN IF a THEN DO 1; END IF;\n-- migrate:down\nDO 2; END$$\nDELIMITER ;")]
    [InlineData(true, "CREATE TRIGGER a BEFORE INSERT ON t FOR EACH ROW SET NEW.begin = 1; BEGIN; COMMIT")]
    [InlineData(true, "--the user's table\nCREATE TABLE t (id int);")]
    [InlineData(true, "CREATE TABLE event (begin datetime);")]
    [InlineData(true, "CREATE PROCEDURE p() BEGIN SELECT CASE WHEN a THEN 1 END FOR UPDATE; SELECT 1 AS end;\n-- migrate:down\nDO 2; END")]
    [InlineData(false, "SELECT E'a'\n'it\\'s';")]
    [InlineData(false, "SET standard_conforming_strings = off; SELECT 'it\\'s'")]
    [InlineData(false, "COPY t FROM stdin;\nrow without an end")]
    public void Only_a_marker_outside_of_strings_bodies_and_data_counts(bool hasBackticks, string up)
    {
        var result = MigrationFiles.RemoveDownPart(up + Down, hasBackticks ? SqlDialect.Backticks : SqlDialect.DollarQuotes);

        Assert.Equal(up, result.TrimEnd());
    }

    [Theory]
    [InlineData("INSERT INTO t VALUES ('it\\'s');\n-- migrate:down\nDELETE FROM t WHERE a = 'it\\'s';")]
    [InlineData("DELIMITER $$\nSELECT 1 $$ SELECT 2 $$\n-- migrate:down\nDELETE FROM t $$")]
    [InlineData("-- migrate:up\nSELECT 'a;\n-- migrate:down\nDELETE FROM t; SELECT ';")]
    [InlineData("-- @DELIMITER $$\nSELECT 1;\n-- //@UNDO\n-- @DELIMITER $$\nDELETE FROM t;")]
    [InlineData("SELECT 'unclosed;\n-- migrate:down\nDELETE FROM t;")]
    public void Where_the_quotes_are_in_doubt_a_marker_counts(string sql)
    {
        using var folder = new TestFolder();
        folder.Write("a.sql", sql);

        Assert.DoesNotContain("DELETE", folder.Read()[0].FolderMigration!.Read()[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tool_sees_its_other_directives_in_a_body()
    {
        const string Body = "CREATE FUNCTION f() AS $$\n-- +goose ENVSUB ON\nSELECT '${name}'\n-- +goose ENVSUB OFF\n-- +goose Down\n$$;";
        using var folder = new TestFolder();
        folder.Write("1_a.sql", $"-- +goose Up\n{Body}\n-- +goose Down\nDROP FUNCTION f;");
        var file = SqlMigration.FromTool(MigrationTool.Goose, folder.FullPath, new Dictionary<string, string> { ["name"] = "tea" })[0];

        var text = string.Concat(file.FolderMigration!.ReadAbridged(SqlDialect.DollarQuotes).Parts.Select(part => part.Text));

        Assert.Matches(@"SELECT 'tea'\n.*\n-- \+goose Down\n\$\$;\s*$", text);
    }

    /// <summary>Only the stream's lexer knows psql's commands, and only the other one knows MySQL's version marks.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Both_lexers_find_the_same_strings_and_comments(bool hasBackticks)
    {
        var dialect = hasBackticks ? SqlDialect.Backticks : SqlDialect.DollarQuotes;
        string[] pieces =
            ["'", "''", "\"", "`", "E'", "$$", "$a$", "$1", "--", "-- ", "#", "/*", "*/", "\n", "\r\n", " ", ";", "a", "é", "7", "'\\"];
        var random = new Random(152);
        for (var round = 0; round < 5000; round++)
        {
            var sql = string.Concat(random.GetItems(pieces, random.Next(1, 14))) + "\n";
            var expected = FindWithSqlLexer(sql, dialect);
            if (hasBackticks || expected.All(range => range.Kind != '\\'))
            {
                Assert.True(expected.SequenceEqual(FindWithScriptTokens(sql, dialect)), $"The lexers differ for: {sql}");
            }
        }
    }

    private static List<(char Kind, int Start, int End)> FindWithSqlLexer(string sql, SqlDialect dialect)
    {
        var ranges = new List<(char, int, int)>();
        for (var start = 0; start < sql.Length;)
        {
            var token = SqlLexer.Read(sql, start, dialect.Quoting);
            if (token.Kind is SqlTokenKind.String or SqlTokenKind.QuotedName or SqlTokenKind.Comment)
            {
                ranges.Add((token.Kind == SqlTokenKind.Comment ? 'c' : 'q', start, sql[..token.End].TrimEnd('\r').Length));
            }
            else if (sql[start] == '\\' && dialect.Quoting == SqlQuoting.DollarQuotes)
            {
                ranges.Add(('\\', start, token.End));
            }

            start = token.End;
        }

        return ranges;
    }

    private static List<(char Kind, int Start, int End)> FindWithScriptTokens(string sql, SqlDialect dialect)
    {
        var ranges = new List<(char, int, int)>();
        using var stream = new MemoryStream(Encoding.Latin1.GetBytes(sql));
        var cursor = new ScriptCursor(stream);
        var tokens = new ScriptTokens(cursor, dialect, placeholder: null);
        for (var start = 0; tokens.Read() is not ScriptToken.End and var token; start = (int)cursor.Position.Offset)
        {
            var end = (int)cursor.Position.Offset;
            var isQuoted = end - start > 1 && (sql[start] is '\'' or '"' or '`' || sql[start + 1] == '\'');
            isQuoted |= sql[start] == '$' && token == ScriptToken.Value;
            if (token == ScriptToken.Comment || isQuoted)
            {
                ranges.Add((token == ScriptToken.Comment ? 'c' : 'q', start, sql[..end].TrimEnd('\r').Length));
            }
        }

        return ranges;
    }
}
