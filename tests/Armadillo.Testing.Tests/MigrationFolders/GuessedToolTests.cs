using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.Tests.MigrationFolders;

/// <summary>Folders whose tool is not named. Each is written as "name: text", with "|" between the files.</summary>
public sealed class GuessedToolTests : IDisposable
{
    private const string Changeset = "--liquibase formatted sql\n--changeset a:1";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("V1__a.sql|seed.sql", "seed.sql", MigrationTool.Flyway, "V1__a.sql")]
    [InlineData("V1__a.sql|seed.sql", "seed.sql", MigrationTool.ImageEntryPoint, "V1__a.sql seed.sql")]
    [InlineData("v1/V1__a.sql|seed/a.sql", "seed/a.sql", MigrationTool.Flyway, "v1/V1__a.sql")]
    [InlineData("V1__a.sql|createSchema.sql", "createSchema.sql", MigrationTool.Flyway, "V1__a.sql")]
    [InlineData("V1__a.sql|V2__a.undo.sql", "V2__a.undo.sql", MigrationTool.Flyway, "V1__a.sql V2__a.undo.sql")]
    [InlineData("V1__a.sql|V2__a.undo.sql", "V2__a.undo.sql", MigrationTool.Numbered, "V1__a.sql")]
    [InlineData("V1__a.sql|dev/V9__b.sql", "dev/V9__b.sql", MigrationTool.Flyway, "V1__a.sql dev/V9__b.sql")]
    [InlineData("V1__a.sql|dev/V9__b.sql", "dev/V9__b.sql", MigrationTool.Numbered, "V1__a.sql")]
    [InlineData("V1__a.sql|V1__b.sql", "V1__b.sql", MigrationTool.Numbered, "V1__a.sql V1__b.sql")]
    [InlineData("V1__a.sql|1_a.up.sql", "1_a.up.sql", MigrationTool.GolangMigrate, "1_a.up.sql")]
    [InlineData("1_a.up.sql|2_b.sql", "2_b.sql", MigrationTool.Numbered, "1_a.up.sql 2_b.sql")]
    [InlineData("1_a/migration.sql|1_a/rows.sql", "1_a/rows.sql", MigrationTool.Prisma, "1_a/migration.sql")]
    [InlineData("fix.sql|2020_a/up.sql", "fix.sql", MigrationTool.Diesel, "2020_a/up.sql")]
    [InlineData("1_a.sql: -- //@UNDO|bootstrap.sql", "bootstrap.sql", MigrationTool.MyBatis, "1_a.sql")]
    [InlineData("1_a.sql|clean.sql", "clean.sql", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("1_a.sql|data.sql.gz", "data.sql.gz", MigrationTool.ImageEntryPoint, "1_a.sql data.sql.gz")]
    [InlineData("1_a.sql|20240101_dump.sql.gz", "20240101_dump.sql.gz", MigrationTool.DbUp, "1_a.sql")]
    [InlineData("1_a.sql|99_done.sh", "99_done.sh", MigrationTool.DbUp, "1_a.sql")]
    [InlineData("1_a.sql|seed.js", "seed.js", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("1_a.sql|2_b.sql.tmpl", "2_b.sql.tmpl", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("1_a.sql|2_b", "2_b", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("1_a.sql|Script2_B.cs", "Script2_B.cs", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("1_a.sql|rows.csv", "rows.csv", MigrationTool.Numbered, "1_a.sql")]
    [InlineData("2_add.sql|2_mail_rollback.sql", "2_mail_rollback.sql", MigrationTool.Numbered, "2_add.sql")]
    [InlineData("2_add.sql|2_mail_down.sql: DROP TABLE a;", "2_mail_down.sql", MigrationTool.Numbered, "2_add.sql")]
    [InlineData("schema.sql|migrations/1_a.sql", "schema.sql", MigrationTool.Numbered, "migrations/1_a.sql")]
    [InlineData("schema.sql|migrations/1_a.sql", "schema.sql", MigrationTool.ImageEntryPoint, "schema.sql")]
    [InlineData("1_a.sql|more/2_b.sql", "more/2_b.sql", MigrationTool.DbUpWithSubfolders, "1_a.sql more/2_b.sql")]
    [InlineData("20250630.sql|202501051200.sql", "20250630.sql", MigrationTool.Numbered, "20250630.sql 202501051200.sql")]
    [InlineData("20250630.sql|202501051200.sql", "20250630.sql", MigrationTool.ImageEntryPoint, "202501051200.sql 20250630.sql")]
    [InlineData("20250630/a.sql|202501051200/b.sql", "b.sql", MigrationTool.DbUpWithSubfolders, "202501051200/b.sql 20250630/a.sql")]
    public void A_folder_with_two_readings_is_refused_with_the_lines_that_decide(
        string files, string doubted, MigrationTool tool, string expected)
    {
        Write(files);

        Assert.Matches($@"(?s){doubted}.*Write SqlMigration\.FromTool\(MigrationTool\.{tool}, ""db""\)", _folder.GetRefusal());
        Assert.Equal(expected, _folder.GetOrder(tool));
    }

    [Theory]
    [InlineData("1_a.sql|1_a.down.sql|seed.sql")]
    [InlineData("1_a.sql: -- Up\nSELECT 1;\n-- Down\nDROP TABLE a;|seed.sql")]
    public void A_line_that_would_run_a_down_migration_is_not_offered(string files)
    {
        Write(files);

        Assert.DoesNotContain("MigrationTool.DbUp", _folder.GetRefusal(), StringComparison.Ordinal);
        Assert.Contains("""add SqlMigration.FromFile("db/seed.sql")""", _folder.GetRefusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_doubtful_file_that_each_tool_runs_can_be_filtered_out()
    {
        Write("1_schema/a.sql|tools/x/purge.sql");

        const string Offered = """.Where(step => !step.Name.Replace('\\', '/').EndsWith("/tools/x/purge.sql")).ToList()""";
        Assert.Contains(Offered, _folder.GetRefusal(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("master.yaml: databaseChangeLog:|changes/a.sql", MigrationTool.Liquibase)]
    [InlineData($"1_a.sql: {Changeset} dbms:h2\nSELECT 1;", MigrationTool.Liquibase)]
    [InlineData($"1_a.sql: {Changeset}\n--preconditions onFail:MARK_RAN\nSELECT 1;", MigrationTool.Liquibase)]
    [InlineData("1_a.sql: --liquibase formatted sql\n--include file:b.sql", MigrationTool.Liquibase)]
    [InlineData("afterConnect.sql: SET search_path TO shop;|V1__a.sql", MigrationTool.Flyway)]
    [InlineData("beforeEachMigrate.sql: SET ROLE owner;|V1__a.sql", MigrationTool.Flyway)]
    [InlineData("V1__a.sql: SELECT '#[owner]';|flyway.conf: flyway.placeholderPrefix=#[", MigrationTool.Flyway)]
    [InlineData("V2__b.pkg|V1__a.sql|flyway.conf: flyway.sqlMigrationSuffixes=.sql,.pkg", MigrationTool.Flyway)]
    public void What_only_the_tool_itself_can_do_is_refused_with_FromCode(string files, MigrationTool tool)
    {
        var expected = $@"{Write(files)[0]}.*SqlMigration\.FromCode";

        Assert.Matches(expected, _folder.GetRefusal());
        Assert.Matches(expected, _folder.GetRefusal(tool));
    }

    [Theory]
    [InlineData("V1__a.sql|V1__b.sql|flyway.conf")]
    [InlineData("1_a.sql: -- +goose Up|01_b.sql: -- +goose Up")]
    public void A_version_that_a_proven_tool_finds_twice_is_refused(string files)
    {
        Write(files);

        Assert.Matches("the same version, which .* does not allow.$", _folder.GetRefusal());
    }

    [Theory]
    [InlineData("1_a.sql", "SELECT 'Dear $name$', '$town$';", MigrationTool.DbUp)]
    [InlineData("Script0001.sql", "CREATE SCHEMA \"$name$\";", MigrationTool.DbUp)]
    [InlineData("1_a/a.sql", "SELECT 'Dear $name$';", MigrationTool.DbUpWithSubfolders)]
    public void A_possible_variable_of_DbUp_is_refused_with_a_line_for_each_meaning(string file, string text, MigrationTool tool)
    {
        _folder.Write(file, text);

        Assert.Matches($"""{file}.*MigrationTool.{tool}, .*\["name"\].*MigrationTool.Numbered""", _folder.GetRefusal());
        Assert.Equal(text, _folder.Read(MigrationTool.Numbered)[0].FolderMigration!.Read()[0].Text);
        Assert.Throws<InvalidDataException>(_folder.Read(tool)[0].FolderMigration!.Read);
    }

    [Theory]
    [InlineData("1_a.sql: SELECT secret LIKE '$argon2id$%';")]
    [InlineData("Script0001.sql: SELECT starts_with(secret, '$scrypt$');")]
    [InlineData("V1__a.sql: SELECT '${name}';|flyway.conf: flyway.placeholderReplacement=false")]
    [InlineData("V1__a.sql: SELECT '${name}';|flyway.conf: flyway.placeholderPrefix=#[\nflyway.placeholders.owner=ann")]
    public void Text_that_is_known_to_be_no_placeholder_stays(string files)
    {
        Write(files);

        Assert.Contains(_folder.Read()[0].FolderMigration!.Read()[0].Text, files, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1_a.sql|README.md|.gitkeep|embed.go|__init__.py|index.ts|drizzle.config.ts|meta/_journal.json", "1_a.sql")]
    [InlineData("1_a.sql: \\copy a from 'rows/a.csv'|rows/a.csv|samples/b.csv", "1_a.sql")]
    [InlineData("1_schema/a.sql|2_rows/a.sql|archive/flyway/V1__a.sql", "1_schema/a.sql 2_rows/a.sql")]
    [InlineData("1_a.sql|1_a.cs|1_a.Designer.cs|Snapshot.cs|LICENSE", "1_a.sql")]
    [InlineData("V1__a.sql|more/V2__b.sql|flyway.conf", "V1__a.sql more/V2__b.sql")]
    [InlineData("V1__a.sql|afterConnect.sql: SET lock_timeout = '1s';", "afterConnect.sql V1__a.sql")]
    [InlineData("2_add_mail.sql|2_drill_down.sql", "2_add_mail.sql 2_drill_down.sql")]
    [InlineData("a.sql|a_rollback.sql: CREATE TABLE a_rollback ();", "a.sql a_rollback.sql")]
    [InlineData("1_a.sql: -- +goose Up|2_b.up.sql: -- +goose Up|2_b.down.sql", "1_a.sql 2_b.up.sql")]
    public void A_folder_with_one_reading_needs_no_tool(string files, string expected)
    {
        Write(files);

        Assert.Equal(expected, _folder.GetOrder());
    }

    [Fact]
    public void The_report_of_a_failure_offers_the_order_of_the_paths()
    {
        Write("1_schema/V5__a.sql|2_rows/V1__b.sql");

        Assert.Contains("FromTool(MigrationTool.Numbered", _folder.GetReport().DescribeFailure(null), StringComparison.Ordinal);
        Assert.Equal("1_schema/V5__a.sql 2_rows/V1__b.sql", _folder.GetOrder(MigrationTool.Numbered));
    }

    [Fact]
    public void A_file_that_two_calls_find_runs_where_its_own_folder_is_read()
    {
        Write("V1__a.sql|V3__c.sql|rows/V2__b.sql|flyway.conf");
        List<SqlMigration> both = [.. _folder.Read(), .. SqlMigration.FromDirectory(Path.Combine(_folder.FullPath, "rows"))];
        List<SqlMigration> twice = [.. _folder.Read(), .. _folder.Read()];

        var kept = FolderMigration.RemoveOverlap(both, step => step.FolderMigration).Select(step => step.FolderMigration!).ToList();

        Assert.Equal(["V1__a.sql", "V3__c.sql", "V2__b.sql"], kept.Select(step => step.RelativePath));
        Assert.Same(twice, FolderMigration.RemoveOverlap(twice, step => step.FolderMigration));
    }

    private List<string> Write(string files)
    {
        var entries = files.Split('|').Select(file => file.Split(": ", 2)).ToList();
        entries.ForEach(entry => _folder.Write(entry[0], entry.ElementAtOrDefault(1) ?? "SELECT 1;"));
        return entries.ConvertAll(entry => entry[0]);
    }
}
