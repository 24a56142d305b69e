using System.IO.Compression;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Tests.MigrationFolders;

public sealed class ScriptReadingTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("-- migrate:up\nUP;\n-- migrate:down transaction:false\nDOWN;\n", "ByTool")]
    [InlineData("-- migrate:up\nUP;\n-- migrate:down\nDOWN;\n-- migrate:up transaction:false\nUP;\n", "ByTool None")]
    [InlineData("-- +goose Up\nUP;\n-- +goose Down\nDOWN;\n", "ByTool")]
    [InlineData("-- +goose NO TRANSACTION\n-- +goose Up\nUP;\n-- +goose Down\nDOWN;\n", "None")]
    [InlineData("-- +migrate Up notransaction\nUP;\n-- +migrate Down\nDOWN;\n", "None")]
    [InlineData("UP;\n---- create above / drop below ----\nDOWN;\n", "ByTool")]
    [InlineData("---- tern: disable-tx ----\nUP;\n", "None")]
    [InlineData("UP;\n--//@UNDO\nDOWN;\n", "ByTool")]
    [InlineData("-- Up Migration\nUP;\n-- Down Migration\nDOWN;\n", "IfNeeded")]
    [InlineData("-- Up\nUP;\n-- Down\nDOWN;\n", "IfNeeded")]
    [InlineData("-- !Ups\nUP;\n-- !Downs\nDOWN;\n", "IfNeeded")]
    [InlineData("--liquibase formatted sql\n--changeset a:1\nUP\n--changeset a:2 ignore:true runInTransaction:false\nDOWN;", "ByTool None")]
    public void The_up_section_runs_on_its_own_lines_however_the_file_is_saved(string text, string transactions)
    {
        var path = _folder.Write("1_a.sql");
        foreach (var encoding in new[] { Encoding.ASCII, Encoding.UTF8, Encoding.Unicode })
        {
            foreach (var lineEnd in new[] { "\n", "\r\n", "\r" })
            {
                File.WriteAllText(path, text.ReplaceLineEndings(lineEnd), encoding);

                var parts = _folder.Read()[0].FolderMigration!.Read();

                var lines = string.Concat(parts.Select(part => part.Text)).ReplaceLineEndings("\n").Split('\n');
                Assert.Equal(text.Split('\n').Select(line => line == "DOWN;" ? "" : KeepCode(line)), lines.Select(KeepCode));
                Assert.Equal(transactions, string.Join(' ', parts.Select(part => part.Transaction)));
            }
        }

        static string KeepCode(string line) => line.StartsWith("--", StringComparison.Ordinal) ? "" : line;
    }

    [Theory]
    [InlineData("-- Down migration: by hand\nDROP INDEX old;")]
    [InlineData("-- DOWN MIGRATION (manual)\n-- DROP TABLE a;\nCREATE TABLE a ();")]
    [InlineData("-- Up migration: creates a\n-- Down migration: drop a\nCREATE TABLE a ();")]
    [InlineData("BEGIN;\n-- Down migration: by hand\nCREATE TABLE a ();\nCOMMIT;")]
    [InlineData("BEGIN;\nCREATE TABLE a ();\n-- Down migration\n-- DROP TABLE a;\nCOMMIT;")]
    [InlineData("CREATE TABLE a ();\n/*\n-- Down migration\nDROP TABLE a;\n*/")]
    [InlineData("CREATE TABLE a ();\n-- Down migration: by hand\nCREATE INDEX ON a (n);")]
    [InlineData("CREATE TABLE a ();\n-- DOWN MIGRATION (manual)\n-- DROP TABLE a;\nGRANT ALL ON a TO b;")]
    [InlineData("CREATE TABLE a ();\n-- down\nDROP TABLE b;")]
    [InlineData("CREATE TABLE a ();\n-- Down migration: none, the rows stay\nSELECT 1;")]
    [InlineData("-- up\nINSERT INTO a VALUES (1);\n-- down\nINSERT INTO a VALUES (2);")]
    [InlineData("CREATE TABLE v (n int REFERENCES a ON DELETE CASCADE);\n-- up\nINSERT INTO a TABLE b;\n-- down\nINSERT INTO a TABLE c;")]
    public void A_comment_about_the_down_migration_removes_nothing(string sql) => Assert.Equal(sql, RemoveDownPart(sql));

    [Theory]
    [InlineData("CREATE TABLE a ();\n", "-- Down Migration\nDROP TABLE a;")]
    [InlineData("CREATE TABLE a ();\n", "-- Down migration (rollback)\nBEGIN;\nDROP TABLE IF EXISTS a;\nCOMMIT;")]
    [InlineData("ALTER TABLE a ADD n int;\n", "-- Down migration: for the column\nALTER TABLE a DROP COLUMN n;")]
    [InlineData("UPDATE a SET n = 2;\n", "-- DOWN MIGRATION\n-- =====\nUPDATE a SET n = 1;")]
    [InlineData("-- Up Migration\nUPDATE a SET n = 2;\n", "-- Down Migration (restores n)\nUPDATE a SET n = 1;")]
    [InlineData("-- Up Migration\n", "-- Down Migration\nDROP TABLE a;")]
    [InlineData("-- Up\nCALL retire();\n", "-- Down\nINSERT INTO a VALUES (1);")]
    [InlineData("", "-- Down migration\nDROP TABLE a;")]
    public void A_heading_begins_the_down_section(string up, string down) =>
        Assert.Equal(up + new string('\n', down.Count('\n')), RemoveDownPart(up + down));

    [Theory]
    [InlineData("CREATE TABLE a ();\n-- Down migration: by hand\nDROP TABLE b;")]
    [InlineData("CREATE TABLE a ();\n-- Down migration: by hand\nDROP TABLE b;\n-- Down migration\n")]
    [InlineData("CREATE TABLE a ();\n--- Down migration: by hand\nDELETE FROM a;")]
    [InlineData("CREATE TABLE a ();\n-- Down migration: bring the old row back\nINSERT INTO a VALUES (1);")]
    [InlineData("UPDATE a SET n = 2;\n-- Down migration\n-- Restores n.\nUPDATE a SET n = 1;")]
    [InlineData("DROP TABLE a;\n-- Down migration (rollback)\nCREATE TABLE a ();")]
    public void A_line_that_may_be_a_marker_or_a_comment_is_refused(string sql)
    {
        _folder.Write("V1__a.sql", sql);

        Assert.StartsWith("line 2: ", Assert.Throws<InvalidDataException>(() => RemoveDownPart(sql)).Message, StringComparison.Ordinal);
        var failure = Assert.Throws<InvalidDataException>(_folder.Read()[0].FolderMigration!.Read);
        Assert.Contains("whole file, write SqlMigration.FromTool(MigrationTool.Flyway", failure.Message, StringComparison.Ordinal);
        Assert.Equal(sql, _folder.Read(MigrationTool.Flyway)[0].FolderMigration!.Read()[0].Text);
    }

    [Theory]
    [InlineData(MigrationTool.Flyway, "V1__a.sql", "'${Owner} ${flyway:filename}' -- ${no}", "'$1 é V1__a.sql' -- ${no}")]
    [InlineData(MigrationTool.DbUp, "1_a.sql", "'$owner$' $$ $1", "'$1 é' $$ $1")]
    [InlineData(MigrationTool.Tern, "1_a.sql", "'{{ .owner }}' '{{1},{2}}'", "'$1 é' '{{1},{2}}'")]
    [InlineData(MigrationTool.MyBatis, "1_a.sql", "${changelog} ${owner} -- ${no}", "CHANGELOG $1 é -- ${no}")]
    [InlineData(
        MigrationTool.Goose,
        "1_a.sql",
        "-- +goose Up\n$owner\n-- +goose ENVSUB ON\n$owner ${armadillo_unset:-b} $$\n-- +goose ENVSUB OFF\n$$",
        "-- +goose Up\n$owner\n-- +goose ENVSUB ON\n$1 é b $\n-- +goose ENVSUB OFF\n$$")]
    public void Placeholders_get_their_values_as_text(MigrationTool tool, string file, string text, string expected)
    {
        _folder.Write(file, text);

        var steps = SqlMigration.FromTool(tool, _folder.FullPath, new Dictionary<string, string> { ["owner"] = "$1 é" });

        Assert.Equal(expected, Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(steps[0].FolderMigration!.Read()[0].Text)));
    }

    [Theory]
    [InlineData("V1__a.sql", "SELECT 1;\nSELECT '-- ${owner}', '${flyway:table}';", "Flyway")]
    [InlineData("V1__a.sql", "SELECT 1;\nSELECT 'Dear ${owner}';", "Flyway")]
    [InlineData("1_a.sql", "SELECT 1;\nSELECT '${owner}';\n-- //@UNDO\n", "MyBatis")]
    [InlineData("1_a.sql", "--liquibase formatted sql\nSELECT '${owner}';", "Liquibase")]
    [InlineData("1_a.sql", "-- +goose ENVSUB ON\nSELECT '${owner}';\n-- +goose Up\n", "Goose")]
    [InlineData("1_a.sql", "-- +goose ENVSUB ON\nSELECT '${owner?}';\n-- +goose Up\n", "Goose")]
    public void A_placeholder_without_a_value_is_refused_with_the_line_that_gives_one(string file, string text, string tool)
    {
        _folder.Write(file, text);

        var message = Assert.Throws<InvalidDataException>(_folder.Read()[0].FolderMigration!.Read).Message;

        Assert.Matches($"""^line 2: .*FromTool\(MigrationTool.{tool}, .*\["owner"\]""", message);
    }

    [Fact]
    public void Liquibase_runs_only_changesets_and_knows_the_properties_of_earlier_files()
    {
        _folder.Write("1_a.sql", "--liquibase formatted sql\n--property name:owner value:ann\n--changeset a:1\nSELECT 1;\n");
        _folder.Write("2_b.sql", "--liquibase formatted sql\nSELECT 2;\n--changeset a:2\nSELECT '${owner}';");

        var steps = _folder.Read(MigrationTool.Liquibase);

        Assert.Equal("\n\n--changeset a:2\nSELECT 'ann';", steps[1].FolderMigration!.Read()[0].Text);
        Assert.Contains("2_b.sql: statements before", _folder.GetRefusal(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("V1__a.sql", "V2__b.sql", "SELECT $${\"a\": 1}$$, $json${\"b\": {}}$json$, $${1,2}$$;")]
    [InlineData("V1__a.sql", "V2__b.sql", "SELECT 'Dear $name$';")]
    [InlineData("1_a.sql", "2_dump.sql", "-- MariaDB dump 10.19\nSELECT 'Dear $name$';")]
    public void Text_that_cannot_be_a_placeholder_of_the_folder_stays(string first, string second, string text)
    {
        _folder.Write(first);
        _folder.Write(second, text);

        Assert.Equal(text, _folder.Read()[1].FolderMigration!.Read()[0].Text);
    }

    [Theory]
    [InlineData("SELECT '$2a$10$N9qo8uLOickgx2ZMRZoMye', '$argon2id$v=19$m=65536$c2FsdA$aGFzaA', 'pbkdf2_sha256$260000$salt$hash';")]
    [InlineData("DO $do$ BEGIN EXECUTE 'DO $x$ BEGIN END $x$'; END $do$; SELECT 'DO $x$ BEGIN END $x$', 'a', $y$ b $y$, 'c';")]
    public void Hashes_and_dollar_quotes_are_no_variables(string text)
    {
        _folder.Write("1_a.sql", text);

        Assert.Equal(text, _folder.Read()[0].FolderMigration!.Read()[0].Text);
    }

    [Theory]
    [InlineData("V1__a.sql", "V1__a.sql.conf", "executeInTransaction = false\r\nplaceholderReplacement=false")]
    [InlineData("1_a/up.sql", "1_a/metadata.toml", "run_in_transaction = false")]
    public void A_file_of_settings_turns_the_transaction_off(string file, string settings, string text)
    {
        _folder.Write(file, "SELECT '${a}'");
        _folder.Write(settings, text);

        Assert.Equal([new ScriptPart("SELECT '${a}'", ScriptTransaction.None)], _folder.Read()[0].FolderMigration!.Read());
    }

    [Fact]
    public void The_comment_of_Evolve_leaves_out_the_transaction_that_Flyway_would_begin()
    {
        _folder.Write("V1__a.sql", "-- evolve-tx-off\nCALL fill();");

        Assert.Equal(ScriptTransaction.IfNeeded, _folder.Read()[0].FolderMigration!.Read()[0].Transaction);
    }

    [Fact]
    public void A_compressed_script_is_unpacked_unless_it_is_cut_off()
    {
        var path = _folder.Write("1_a.sql.gz");
        using (var file = new GZipStream(File.Create(path), CompressionLevel.NoCompression))
        {
            file.Write("INSERT INTO towns VALUES ('Ely');"u8);
        }

        var step = _folder.Read()[0].FolderMigration!;
        Assert.Equal("INSERT INTO towns VALUES ('Ely');", step.Read()[0].Text);

        File.WriteAllBytes(path, File.ReadAllBytes(path)[..^20]);
        Assert.Throws<InvalidDataException>(step.Read);
    }

    private static string RemoveDownPart(string sql) => MigrationFiles.RemoveDownPart(sql, SqlDialect.DollarQuotes);
}
