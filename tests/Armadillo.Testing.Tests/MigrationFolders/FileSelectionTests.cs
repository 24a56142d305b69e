using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.Tests.MigrationFolders;

public sealed class FileSelectionTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Flyway", "a/V1__a.sql b/c/V2__b.sql a/V3__c.sql R__a_b.sql R__aB.sql", ".old/V4__d.sql U3__c.sql")]
    [InlineData(
        "Flyway",
        "beforeMigrate.sql V1__a.sql afterEachMigrate.sql V2__b.sql afterEachMigrate.sql afterMigrate.sql afterMigrate__x.sql",
        "beforeClean.sql afterMigrateError.sql afterUndo.sql")]
    [InlineData("Prisma", "20250301081500_a/migration.sql 20250412_b/migration.sql", "20250412_b/rollback.sql")]
    [InlineData("Diesel", "20170101000000_a/up.sql 2017-08-31-230457_b/up.sql", "20170101000000_a/down.sql")]
    [InlineData("golang-migrate", "20250630_a.up.sql 20250105120000_b.up.sql", "20250630_a.down.sql archive/1_a.up.sql")]
    [InlineData("Postgrator", "2.do.sql 10.do.b.sql", "2.undo.sql")]
    [InlineData("numbered files", "1_a/up.sql 2_b/up.sql 10_c/up.sql", "1_a/down.sql")]
    [InlineData("numbered files", "1_a.sql 2_b.sql 3_rollback_prices.sql", "2_b_rollback.sql rollback_1_a.sql rollback/2_b.sql")]
    [InlineData("numbered files", "log.sql undo_log.sql", "readme.md")]
    [InlineData("numbered files", "2024/q1/1_a.sql 2024/q2/1_b.sql 2025/q1/1_c.sql", "down/1_a.sql")]
    [InlineData("numbered files", "1_a.sql 2_b.sql.gz 3_c.sql", "3_c.sql.gz archive/9_a.sql")]
    [InlineData("numbered files", "sqls/1-a-up.sql", "1-a.js sqls/1-a-down.sql")]
    [InlineData("numbered files", "1.2.0/up.sql 1.10.0/up.sql", "1.2.0/down.sql")]
    [InlineData("numbered files", "2025-01-01-a.sql 2025-02-01-revert-prices.sql", "")]
    [InlineData("numbered files", "1_up_a.sql 2_b_up_c.sql", "1_down_a.sql 2_b_down_c.sql")]
    [InlineData("numbered files", "current/1_a.sql", "archive/2020/1_a.sql")]
    public void The_tool_is_recognized_by_its_names(string tool, string expected, string others)
    {
        _folder.WriteAll($"{others} {expected}");

        Assert.Equal(expected, _folder.GetOrder());
        Assert.EndsWith($"rules of {tool}.", _folder.GetReport().Describe()[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-- +goose Up\n", "20250630_b.sql 20250105120000_a.sql")]
    [InlineData("-- +migrate Up\n", "20250630_b.sql 20250105120000_a.sql")]
    [InlineData("---- create above / drop below ----\n", "20250630_b.sql 20250105120000_a.sql")]
    [InlineData("-- migrate:up\n", "20250105120000_a.sql 20250630_b.sql")]
    [InlineData("-- //@UNDO\n", "20250105120000_a.sql 20250630_b.sql")]
    public void The_markers_in_the_files_decide_the_order(string text, string expected)
    {
        _folder.WriteAll(expected, text);

        Assert.Equal(expected, _folder.GetOrder());
    }

    [Theory]
    [InlineData("supabase/migrations", "20250105120000_a.sql 20250630_b.sql")]
    [InlineData("docker-entrypoint-initdb.d", "10-a.sql 2-b.sql data.sql.gz")]
    public void The_place_of_the_folder_decides_the_order(string name, string expected)
    {
        using var folder = new TestFolder(name);
        folder.WriteAll(expected);

        Assert.Equal(expected, folder.GetOrder());
    }

    [Theory]
    [InlineData("1_a.sql", "2_b.go")]
    [InlineData("V1__a.sql", "V2__B.java")]
    [InlineData("V1__a.sql", "beforeEachMigrateStatement.sql")]
    [InlineData("1.do.sql", "2.do.js")]
    public void A_migration_that_cannot_run_is_refused_by_name(string other, string file)
    {
        _folder.WriteAll($"{other} {file}", "-- +goose Up\n");

        Assert.Contains($": {file} is a ", Assert.Throws<SpecException>(() => _folder.Read()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sub/02-b.sh")]
    [InlineData("sub/02-b.sql.xz")]
    public void A_numbered_file_that_cannot_run_is_refused_once_the_tool_is_named(string file)
    {
        _folder.WriteAll($"sub/01-a.sql {file}");

        Assert.Contains(file, Assert.Throws<SpecException>(() => _folder.Read(MigrationTool.Numbered)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_subfolder_that_cannot_be_read_is_refused()
    {
        if (OperatingSystem.IsWindows() || Environment.IsPrivilegedProcess)
        {
            return;
        }

        _folder.Write("V1__a.sql");
        var subfolder = Directory.CreateDirectory(Path.Combine(_folder.FullPath, "more"), UnixFileMode.None);

        var refusal = _folder.GetRefusal(MigrationTool.Flyway);

        subfolder.Delete();
        Assert.Contains("more/ is not readable", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_that_includes_the_files_of_a_subfolder_runs_alone()
    {
        _folder.Write("all.sql", "\\ir parts/1_a.sql\n");
        _folder.Write("parts/1_a.sql");

        Assert.Equal("all.sql", _folder.GetOrder());
    }

    [Fact]
    public void The_report_follows_the_list_that_the_caller_has_made()
    {
        _folder.WriteAll("V1__a.sql V2__b.sql U2__b.sql V3__c.sql");

        var report = new MigrationReport(_folder.Read().Take(2).Reverse().Select(step => step.FolderMigration!));

        Assert.Equal(
            [
                "Order: V2__b.sql, V1__a.sql.", "Skipped (undoes a migration): U2__b.sql.",
                "Skipped (taken out of the list by the caller): V3__c.sql.",
            ],
            report.Describe().Skip(1));
    }

    [Fact]
    public void The_steps_of_a_large_folder_can_be_compared_and_stored()
    {
        _folder.WriteAll(string.Join(' ', Enumerable.Range(1, 600).Select(version => $"V{version}__a.sql")));

        Assert.True(SpecEquality.AreEqual(_folder.Read(), _folder.Read()));
        Assert.NotNull(SpecEquality.FindCacheKey(_folder.Read()));
    }

    [Fact]
    public void Steps_are_equal_only_with_the_same_rules_and_values()
    {
        var path = _folder.Write("V1__a.sql");

        Assert.True(SpecEquality.AreEqual(Read("a"), Read("a")));
        Assert.False(SpecEquality.AreEqual(Read("a"), Read("b")));
        Assert.False(SpecEquality.AreEqual(_folder.Read()[0], SqlMigration.FromFile(path)));

        SqlMigration Read(string value) =>
            SqlMigration.FromTool(MigrationTool.Flyway, _folder.FullPath, new Dictionary<string, string> { ["x"] = value })[0];
    }
}
