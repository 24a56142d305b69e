using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.Tests.MigrationFolders;

[Slow]
public sealed class FileAccountingTests
{
    /// <summary>The names that each tool gives, with # for a number.</summary>
    private static readonly string[][] _layouts =
    [
        ["V#__a.sql", "sub/V#__b.sql", "B#__c.sql", "R__#.sql", "U#__a.sql", "V#__a.sql.conf", "afterEachMigrate.sql", "beforeClean.sql"],
        ["#_a/migration.sql", "#_a/rollback.sql", "migration_lock.toml"],
        ["#_a/up.sql", "#_a/down.sql", "#_a/metadata.toml"],
        ["#_a.up.sql", "#_a.down.sql"],
        ["#.do.sql", "#.undo.sql"],
        ["#_a.sql", "#_b.SQL", "#_a_rollback.sql"],
        ["#/#_a.sql", "#/x/#_b.sql", "down/#_a.sql"],
    ];

    private static readonly string[] _oddNames =
        ["seed.sql", "my notes.md", "#_a.go", "#_c.sql.gz", "run.sh", "archive/#_a.sql", "x/y/z.sql", ".#.sql", "bootstrap.sql", "#.dump"];

    private static readonly string[] _texts =
        ["SELECT 1;", "SELECT 1;", "-- +goose Up", "-- migrate:up", "-- +migrate Up", "-- //@UNDO", "--liquibase formatted sql", ""];

    [Fact]
    public void Each_file_of_a_generated_folder_runs_or_is_skipped_or_is_named()
    {
        var tools = Enum.GetValues<MigrationTool>();
        var seedCount = Matrix.Choose(usual: 300, inMatrix: 5000);
        var acceptedCount = 0;
        for (var seed = 0; seed < seedCount; seed++)
        {
            using var folder = new TestFolder();
            var files = Generate(folder, new Random(seed));
            foreach (var tool in new MigrationTool?[] { null, tools[seed % tools.Length] })
            {
                acceptedCount += Check(folder, files, tool, $"Seed {seed}, tool {tool}") ? 1 : 0;
            }
        }

        Assert.InRange(acceptedCount, seedCount / 4, (2 * seedCount) - 1);
    }

    private static List<string> Generate(TestFolder folder, Random random)
    {
        var layout = Choose(_layouts);
        var text = Choose(_texts);
        var files = Enumerable.Range(0, random.Next(1, 9)).Select(_ => Choose(random.Next(4) == 0 ? _oddNames : layout))
            .Select(name => name.Replace("#", $"{random.Next(1, 13)}", StringComparison.Ordinal)).Distinct().ToList();
        files.ForEach(file => folder.Write(file, random.Next(6) == 0 ? Choose(_texts) : text));
        return files;

        T Choose<T>(T[] items) => items[random.Next(items.Length)];
    }

    /// <returns>Whether the folder was accepted.</returns>
    private static bool Check(TestFolder folder, List<string> files, MigrationTool? tool, string context)
    {
        IReadOnlyList<SqlMigration> steps;
        try
        {
            steps = folder.Read(tool);
        }
        catch (SpecException e)
        {
            var isEmpty = e.Message.Contains("has no migration", StringComparison.Ordinal);
            var namedCount = files.Count(file => e.Message.Contains(file, StringComparison.Ordinal));
            Assert.True(isEmpty ? namedCount == files.Count : namedCount > 0, $"{context}: {e.Message}");

            // An offered line is not refused again.
            foreach (var line in Regex.Matches(e.Message, @"Write SqlMigration\.FromTool\(MigrationTool\.(\w+)").AsEnumerable())
            {
                Assert.True(Check(folder, files, Enum.Parse<MigrationTool>(line.Groups[1].Value), context), $"{context}: {e.Message}");
            }

            return false;
        }

        var summary = steps[0].FolderMigration!.Folder;
        var running = steps.Select(step => step.FolderMigration!.RelativePath).ToList();
        var accounted = running.Where(file => file != "afterEachMigrate.sql")
            .Concat(running.Where(file => file == "afterEachMigrate.sql").Take(1))
            .Concat(summary.Skipped.Select(file => file.RelativePath));
        Assert.Equal(
            $"{context}: {string.Join('|', files.Order(StringComparer.Ordinal))}",
            $"{context}: {string.Join('|', accounted.Order(StringComparer.Ordinal))}");
        return true;
    }
}
