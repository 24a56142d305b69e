using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Tests.MigrationFolders;

/// <summary>Folders that do not prove their tool. Each is written as "name: text", with "|" between the files.</summary>
public sealed class GuessedToolTests : IDisposable
{
    private const string Create = "CREATE TABLE a (n int);";
    private const string Insert = "INSERT INTO a VALUES (1);";
    private const string Other = "CREATE TABLE b (n int PRIMARY KEY);";
    private const string Import = "CREATE TABLE b AS SELECT 1; INSERT INTO a TABLE b;";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("V1__a.sql V2__b.sql", "SELECT 'Dear ${name}', '${town}';", MigrationTool.Flyway)]
    [InlineData("V1__a.sql afterMigrate.sql", "SELECT $$Dear ${name}$$;", MigrationTool.Flyway)]
    [InlineData("V1__a.sql", "SELECT 'It\\'s ${name}';", MigrationTool.Flyway)]
    [InlineData("V1__a.sql", "# Greets ${name}\nSELECT 1;", MigrationTool.Flyway)]
    [InlineData("V1__a.sql", "COPY a FROM stdin;\nDear ${name}\n\\.\n", MigrationTool.Flyway)]
    [InlineData("1_a.sql 2_b.sql", "SELECT 'Dear $name$', '$town$';", MigrationTool.DbUp)]
    [InlineData("Script0001.sql", "SELECT 'Dear $name$';", MigrationTool.DbUp)]
    [InlineData("Script0001.sql", "SELECT '<a href=\"$name$\">';", MigrationTool.DbUp)]
    [InlineData("1_a/a.sql", "SELECT 'Dear $name$';", MigrationTool.DbUpWithSubfolders)]
    public void A_possible_placeholder_stays_with_one_warning_unless_the_tool_is_named(string files, string text, MigrationTool tool)
    {
        _folder.WriteAll(files, text);

        Assert.All(_folder.Read(), step => Assert.Equal(text, step.FolderMigration!.Read()[0].Text));
        Assert.Matches($"""{files.Split(' ')[^1]}.*MigrationTool.{tool}, .*\["name"\]""", GetWarning());
        Assert.Throws<InvalidDataException>(_folder.Read(tool)[0].FolderMigration!.Read);
    }

    [Theory]
    [InlineData("1_a.sql: SELECT secret LIKE '$argon2id$%';")]
    [InlineData("Script0001.sql: SELECT starts_with(secret, '$scrypt$');")]
    [InlineData("V1__a.sql: SELECT '${name}';|flyway.conf: flyway.placeholderReplacement=false")]
    [InlineData("V1__a.sql: SELECT '${name}';|flyway.conf: flyway.placeholderPrefix=#[\nflyway.placeholders.owner=ann")]
    public void Text_that_is_known_to_be_no_placeholder_has_no_warning(string files)
    {
        Write(files);

        Assert.Contains(_folder.Read()[0].FolderMigration!.Read()[0].Text, files, StringComparison.Ordinal);
        Assert.Empty(_folder.GetReport().FindWarnings());
    }

    [Theory]
    [InlineData("V1__a.sql: SELECT '${flyway:user}';")]
    [InlineData("V1__a.sql: SELECT '${owner}';|V2__b.sql: SELECT '${flyway:filename}';")]
    [InlineData("V1__a.sql: SELECT '${owner}';|flyway.conf: flyway.placeholders.owner=ann")]
    [InlineData("V1__a.sql: CREATE SCHEMA ${owner};")]
    public void A_proven_placeholder_needs_a_value(string files)
    {
        Write(files);

        Assert.Throws<InvalidDataException>(_folder.Read()[0].FolderMigration!.Read);
    }

    [Theory]
    [InlineData("1_a.sql|99_done.sh", "1_a.sql", "99_done.sh")]
    [InlineData("V1__a.sql|V2__b.py", "V1__a.sql", "V2__b.py")]
    [InlineData("1_a.sql|2_b.sql.xz", "1_a.sql", "2_b.sql.xz")]
    [InlineData("1_a.sql|backup.sql.gz", "1_a.sql", "backup.sql.gz")]
    [InlineData($"schema.sql: {Create}|migrations/1_a.sql: {Create}", "schema.sql", "migrations/1_a.sql")]
    [InlineData($"schema.sql: {Create}|migrations/V1__a.sql: {Create}", "schema.sql", "migrations/V1__a.sql")]
    [InlineData($"schema.sql: {Create}|migrations/V1__a.sql: {Insert}", "schema.sql", "migrations/V1__a.sql")]
    [InlineData($"fix.sql|1_a/tables.sql: {Create}", "1_a/tables.sql", "fix.sql")]
    [InlineData($"1_a/a.sql: {Create}|tools/x/purge.sql: DELETE FROM a;", "1_a/a.sql", "tools/x/purge.sql")]
    [InlineData($"V3__all.sql: {Create}|old/V1__a.sql: {Create}|old/V2__b.sql", "V3__all.sql", "old/V2__b.sql")]
    [InlineData($"1_a.sql: {Create}|clean.sql: DROP TABLE IF EXISTS x, public.\"a\";", "1_a.sql", "clean.sql")]
    [InlineData($"V1__a.sql: {Create} CREATE TABLE b ();|wipe.sql: TRUNCATE a;", "V1__a.sql", "wipe.sql")]
    [InlineData($"V1__a.sql: {Create} {Import}|wipe.sql: TRUNCATE b;", "V1__a.sql", "wipe.sql")]
    [InlineData("V1__a.sql|new.sql: DROP SCHEMA public; CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO b;", "V1__a.sql", "new.sql")]
    [InlineData($"1_a.up.sql: {Create}|clean.sql: DELETE FROM a WHERE n = 1;", "1_a.up.sql", "clean.sql")]
    [InlineData("2_add.sql: ALTER TABLE a ADD mail text;|2_undo_mail.sql: ALTER TABLE a DROP mail;", "2_add.sql", "2_undo_mail.sql")]
    [InlineData("2_add.sql|2_mail_down.sql: ALTER TABLE a DROP mail;", "2_add.sql", "2_mail_down.sql")]
    [InlineData($"1_a.sql: {Create} {Insert} {Other}|clean.sql: TRUNCATE a;", "1_a.sql", "clean.sql")]
    [InlineData($"1_a.sql: {Create} {Other}|drop.sql: DROP TABLE IF EXISTS b CASCADE;", "1_a.sql", "drop.sql")]
    [InlineData($"1_a/a.sql: {Create} {Insert} {Other}|tools/x/clean.sql: DELETE FROM a;", "1_a/a.sql", "tools/x/clean.sql")]
    [InlineData("1_a.sql: CREATE TABLE app.a ();|drop_all.sql: DROP SCHEMA app CASCADE;", "1_a.sql", "drop_all.sql")]
    [InlineData($"1_a.sql: CREATE SCHEMA s; SET search_path = s; {Create}|new.sql: DROP SCHEMA s; CREATE SCHEMA s;", "1_a.sql", "new.sql")]
    [InlineData($"1_a.up.sql: {Create} {Other} INSERT INTO a TABLE b;|cleanup.sql: DELETE FROM b;", "1_a.up.sql", "cleanup.sql")]
    [InlineData($"2_add.sql: {Insert}|2_rollback_admin.sql: DELETE FROM a WHERE n = 1;", "2_add.sql", "2_rollback_admin.sql")]
    [InlineData($"check.sql|migrations/1_a.sql: {Create}", "migrations/1_a.sql", "check.sql")]
    [InlineData($"seed.sql: {Insert}|migrations/1_a.sql: {Create}", "seed.sql", "migrations/1_a.sql")]
    [InlineData($"all.sql: DO $$ BEGIN {Create} END $$;|migrations/1_a.sql: {Create}", "all.sql", "migrations/1_a.sql")]
    [InlineData($"Schema.sql: {Create}|Migrations/V1__a.sql: {Create}", "Schema.sql", "Migrations/V1__a.sql")]
    [InlineData($"schema.sql: SET search_path = public; {Create}|more/V1__a.sql: {Create}", "schema.sql", "more/V1__a.sql")]
    [InlineData($"V3__all.sql: {Create}|old/V1__a.sql: CREATE TABLE IF NOT EXISTS a ();", "V3__all.sql", "old/V1__a.sql")]
    [InlineData($"V3__all.sql: {Create}|old/V1__a.sql: DROP TABLE IF EXISTS a; {Create}", "V3__all.sql", "old/V1__a.sql")]
    [InlineData($"V3__all.sql: {Create}|old/2023/V1__a.sql: {Create}|old/2024/V2__b.sql", "V3__all.sql", "old/2024/V2__b.sql")]
    [InlineData($"V3__all.sql: {Create}|old/V1__a.sql: {Create}|flyway.conf", "V3__all.sql", "old/V1__a.sql")]
    [InlineData($"schema/1_a.sql: {Create}|queries/a/get.sql: SELECT * FROM a;", "schema/1_a.sql", "queries/a/get.sql")]
    [InlineData($"V1__a.sql|createSchema.sql: {Create}", "V1__a.sql", "createSchema.sql")]
    public void A_doubtful_file_that_is_skipped_is_named_with_the_line_that_decides(string files, string expected, string skipped)
    {
        Write(files);

        Assert.Equal(expected, _folder.GetOrder());
        Assert.Matches($@"{skipped}.*SqlMigration\.From", GetWarning());
    }

    [Theory]
    [InlineData($"1_a.sql: {Create} {Import}|cleanup.sql: DROP TABLE b;")]
    [InlineData($"1_a.up.sql: {Create} {Import}|cleanup.sql: DROP TABLE b;")]
    [InlineData($"V1__a.sql: {Create}|cleanup.sql: DELETE FROM a WHERE n IS NULL;")]
    [InlineData($"V1__a.sql: {Create}|seed.sql: TRUNCATE a; {Insert}")]
    [InlineData("2_a.sql|2_undo_log.sql: CREATE TABLE undo_log ();")]
    [InlineData("2_a.sql|2_drill_down.sql: DROP VIEW IF EXISTS v; CREATE VIEW v AS SELECT 1;")]
    [InlineData("1_a.up.sql|2_revert_prices.sql: UPDATE a SET n = 1;")]
    [InlineData($"V1__a.sql: {Create}|dev/V900__b.sql: {Insert}")]
    [InlineData($"V1__a.sql: {Create}|dev/V2__b.sql: {Insert}")]
    [InlineData($"V1__a.sql: {Create}|more/V2__b.sql: DROP TABLE a; {Create}")]
    [InlineData($"1_a/a.sql: {Create}|rows/x/b.sql: {Insert}")]
    [InlineData("2024/1_a.sql|2025/q1/1_b.sql")]
    [InlineData($"1_a/a.sql: {Create}|rows/x/reset.sql: TRUNCATE a;|rows/x/seed.sql: {Insert}")]
    [InlineData("a.sql|b.sql.gz")]
    [InlineData($"1_a.sql: {Create} {Import}|cleanup.sql: TRUNCATE b;")]
    [InlineData($"1_a.sql: {Create} CREATE TABLE raw.b (); INSERT INTO a TABLE raw.b;|cleanup.sql: DROP SCHEMA raw CASCADE;")]
    [InlineData($"2_add.sql: {Insert}|2_revert_prices.sql: DELETE FROM prices;")]
    [InlineData($"V1__a.sql: {Create}|2024/V2__b.sql: DO $$ BEGIN DROP TABLE a; END $$; {Create}|2024/V3__c.sql: {Insert}")]
    [InlineData($"V1__a.sql: {Create}|2024/V2__b.sql: DO $$ BEGIN EXECUTE format('DROP TABLE %I', 'a'); END $$; {Create}")]
    [InlineData("V1__a.sql: CREATE TABLE \"a-b\".x ();|2025/V2__b.sql: CREATE TABLE \"a-b\".y ();")]
    [InlineData("V1__a.sql: CREATE TABLE \"Order\" ();|2025/V2__b.sql: CREATE TABLE \"Order Details\" ();")]
    [InlineData($"V1__a.sql: CREATE TABLE \"A\" ();|2025/V2__b.sql: {Create}")]
    [InlineData($"V1__a.sql: {Create} DROP TABLE a;|2025/V2__b.sql: {Create}")]
    [InlineData($"V1__a.sql: {Create}|2025/V2__b.sql: SET search_path = s; {Create}")]
    [InlineData("V1__a.sql: CREATE TABLE p PARTITION OF a; DROP TABLE a;|2025/V2__b.sql: CREATE TABLE p PARTITION OF b;")]
    [InlineData("1_a.sql|20240101_dump.sql.gz")]
    [InlineData("1_a.sql|a.sql|b.sql|c.sql")]
    public void A_doubtful_file_that_runs_is_named_with_the_line_that_decides(string files)
    {
        var names = Write(files);

        Assert.Equal(names, _folder.GetOrder().Split(' '));
        Assert.Matches($@"{names[^1]}.*SqlMigration\.FromTool", GetWarning());
    }

    [Theory]
    [InlineData("20250105_a.sql|20250105120000_b.sql|20250630_c.sql")]
    [InlineData("20250105120000_a/a.sql|20250630_b/b.sql")]
    [InlineData($"20250630_a.sql: {Create}|20250105120000_b.sql: {Insert}")]
    [InlineData("20250630_a.sql: ALTER TABLE a ADD m int;|20250105120000_b.sql: UPDATE a SET m = 1;")]
    [InlineData($"V1__a.sql|R__2_a.sql: {Create}|R__10_b.sql: {Insert}")]
    [InlineData($"1_schema/V5__a.sql: {Create}|2_rows/V1__b.sql: {Insert}")]
    [InlineData($"2_a.sql: -- migrate:up\n{Create}|10_b.sql: -- migrate:up\n{Insert}")]
    public void Of_two_possible_orders_one_runs_that_creates_each_table_before_its_use(string files)
    {
        var names = Write(files);

        Assert.Equal(names, _folder.GetOrder().Split(' '));
        Assert.Contains("order", GetWarning(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("20250105120000_a.sql|20250630_b.sql", true)]
    [InlineData("20250105120000-a.sql|20250630-b.sql", false)]
    [InlineData("20250105120000_a/a.sql|20250630_b/b.sql", false)]
    [InlineData("20200105120000_init.sql|20200630_b.sql", false)]
    public void The_line_for_the_order_of_dates_is_offered_only_if_it_keeps_all_files(string files, bool isOffered)
    {
        Write(files);

        Assert.Equal(isOffered, GetWarning().Contains("MigrationTool.Supabase", StringComparison.Ordinal));
    }

    [Fact]
    public void The_offered_filter_removes_one_file_and_its_warning()
    {
        Write($"1_schema/a.sql: {Create}|2_rows/seed.sql: {Insert}|3_local/demo/seed.sql: {Insert}");

        var steps = _folder.Read()
            .Where(step => !step.Name.Replace('\\', '/').EndsWith("/3_local/demo/seed.sql", StringComparison.Ordinal)).ToList();

        const string Offered = """.Where(step => !step.Name.Replace('\\', '/').EndsWith("/3_local/demo/seed.sql")).ToList()""";
        Assert.Contains(Offered, GetWarning(), StringComparison.Ordinal);
        Assert.Equal(["1_schema/a.sql", "2_rows/seed.sql"], steps.Select(step => step.FolderMigration!.RelativePath));
        Assert.Empty(new MigrationReport(steps.Select(step => step.FolderMigration!)).FindWarnings());
    }

    [Fact]
    public void A_deep_archive_does_not_decide_the_tool()
    {
        Write($"1_schema/a.sql: {Create}|2_rows/a.sql: {Insert}|archive/flyway/V1__a.sql: {Create}");

        Assert.Equal("1_schema/a.sql 2_rows/a.sql", _folder.GetOrder());
    }

    [Fact]
    public void A_migration_beside_a_script_that_empties_the_database_runs()
    {
        Write($"V1__a.sql: {Create}|more/R__a.sql|more/R__reset.sql: TRUNCATE a;");

        Assert.Equal("V1__a.sql more/R__a.sql", _folder.GetOrder());
    }

    [Fact]
    public void Deep_samples_that_run_are_named()
    {
        Write($"1_schema/a.sql: {Create}|samples/demo/V1__a.sql: {Insert}");

        Assert.Contains("these files run, although some tools ignore them: samples/demo/V1__a.sql", _folder.GetReport().FindWarnings()[0]);
    }

    [Fact]
    public void A_file_that_two_calls_find_runs_where_its_own_folder_is_read()
    {
        Write("V1__a.sql|V3__c.sql|rows/V2__b.sql");
        List<SqlMigration> both = [.. _folder.Read(), .. SqlMigration.FromDirectory(Path.Combine(_folder.FullPath, "rows"))];
        List<SqlMigration> twice = [.. _folder.Read(), .. _folder.Read()];

        var kept = FolderMigration.RemoveOverlap(both, step => step.FolderMigration).Select(step => step.FolderMigration!).ToList();

        Assert.Equal(["V1__a.sql", "V3__c.sql", "V2__b.sql"], kept.Select(step => step.RelativePath));
        Assert.Empty(new MigrationReport(kept).FindWarnings());
        Assert.Same(twice, FolderMigration.RemoveOverlap(twice, step => step.FolderMigration));
    }

    [Theory]
    [InlineData("deployment.sql|deployment_rollback.sql: CREATE TABLE deployment_rollback ();")]
    [InlineData("a/V1__a.sql|b/V2__b.sql: WITH v AS (SELECT 1) INSERT INTO a SELECT * FROM v;|a/V3__c.sql: CREATE VIEW v AS SELECT 1;")]
    public void A_name_that_only_resembles_another_changes_nothing(string files)
    {
        var names = Write(files);

        Assert.Equal(names, _folder.GetOrder().Split(' '));
        Assert.Empty(_folder.GetReport().FindWarnings());
    }

    [Fact]
    public void The_files_of_two_tools_all_run()
    {
        var names = Write("1_a.up.sql|V1__b.sql|V1.1__c.sql|R__d.sql");

        Assert.Equal(names, _folder.GetOrder().Split(' '));
    }

    [Fact]
    public void Markers_say_more_than_the_names_of_some_files()
    {
        _folder.WriteAll("1_a.sql 2_b.up.sql 2_b.down.sql 3_c.sql", "-- +goose Up\n");

        Assert.Equal("1_a.sql 2_b.up.sql 3_c.sql", _folder.GetOrder());
        Assert.Empty(_folder.GetReport().FindWarnings());
    }

    [Theory]
    [InlineData($"V1__a.sql: {Create}|afterConnect.sql: SET search_path TO public;")]
    [InlineData("V1__a.sql: CREATE TABLE shop.a ();|afterConnect.sql: SET search_path TO shop;")]
    public void A_callback_may_choose_a_schema_that_moves_no_table(string files)
    {
        Write(files);

        Assert.Contains("does not reach the migrations", GetWarning(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("UPDATE a SET n = 2;", "-- Down migration\n-- Restores n.\nUPDATE a SET n = 1;")]
    [InlineData("DROP TABLE a;", "-- Down migration (rollback)\nCREATE TABLE a ();")]
    [InlineData(Create + Insert, "--- Down migration: do not run\nDELETE FROM a;")]
    [InlineData("UPDATE a SET n = 2;", "-- Down migration (not run automatically)\nUPDATE a SET n = 1;")]
    [InlineData("UPDATE a SET n = 2;", "-- DOWN MIGRATION: for rollback only, see README\nUPDATE a SET n = 1;")]
    public void A_likely_down_section_is_left_out_with_a_warning(string up, string down)
    {
        _folder.Write("1_a.sql", $"{up}\n{down}");

        Assert.Equal(up, _folder.Read()[0].FolderMigration!.Read()[0].Text.TrimEnd());
        Assert.Equal(up, RemoveDownPart($"{up}\n{down}").TrimEnd());
        Assert.Contains("1_a.sql (line 2)", GetWarning(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"-- up\n{Insert}\n-- down\n{Insert}")]
    [InlineData($"{Create}\n---- Down migration: by hand\nDROP TABLE b;")]
    [InlineData($"CREATE TABLE v (n int REFERENCES a ON DELETE CASCADE);\n-- up\n{Insert}\n-- down\n{Insert}")]
    [InlineData($"{Insert}\n-- Down migration: none, the rows stay\nSELECT 1;")]
    public void A_comment_that_resembles_a_marker_removes_nothing(string sql) =>
        Assert.Equal(sql, RemoveDownPart(sql));

    [Fact]
    public void A_down_section_may_insert_what_a_routine_has_removed() =>
        Assert.Equal("-- Up\nCALL retire();", RemoveDownPart($"-- Up\nCALL retire();\n-- Down\n{Insert}").TrimEnd());

    [Theory]
    [InlineData("--- Down migration: by hand\nDELETE FROM a;")]
    [InlineData($"-- Down migration: bring the old row back\n{Insert}")]
    public void What_runs_after_an_unclear_comment_has_a_warning(string rest)
    {
        Write($"1_a.sql: {Create}\n{rest}");

        Assert.Contains("runs in 1_a.sql (line 2)", GetWarning(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"extensions.sql: CREATE EXTENSION citext;|migrations/1_a.sql: {Create}")]
    [InlineData($"1_a.sql: {Create} {Insert} {Other}|clean.sql: TRUNCATE a;|seed.sql: {Insert}")]
    public void A_script_that_prepares_for_another_runs_before_it(string files)
    {
        var names = Write(files);

        Assert.Equal(names, _folder.GetOrder().Split(' '));
        Assert.Matches($"{names[^2]}.*but it runs", _folder.GetReport().FindWarnings()[0]);
    }

    [Theory]
    [InlineData("extract(year FROM m)")]
    [InlineData("substring(lower(s) FROM m)")]
    [InlineData("n IS DISTINCT FROM m")]
    public void A_column_after_FROM_does_not_change_the_order(string expression)
    {
        var names = Write($"a/V1__a.sql: {Create}|b/V2__b.sql: SELECT {expression} FROM b;|a/V3__c.sql: ALTER TABLE a ADD m date;");

        Assert.Equal(names, _folder.GetOrder().Split(' '));
        Assert.Empty(_folder.GetReport().FindWarnings());
    }

    private string GetWarning() => Assert.Single(_folder.GetReport().FindWarnings());

    private List<string> Write(string files)
    {
        var entries = files.Split('|').Select(file => file.Split(": ", 2)).ToList();
        entries.ForEach(entry => _folder.Write(entry[0], entry.ElementAtOrDefault(1) ?? "SELECT 1;"));
        return entries.ConvertAll(entry => entry[0]);
    }

    private static string RemoveDownPart(string sql) => MigrationFiles.RemoveDownPartOrThrow(sql, SqlDialect.DollarQuotes);
}
