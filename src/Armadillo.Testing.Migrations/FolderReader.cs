using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Turns a folder into migrations: lists its files, finds the tool, and lets the tool's rules settle each file.</summary>
/// <remarks>
/// The rules of the tool classify each file as run, skipped, refused or in doubt, and <c>UnsettledFiles</c> classifies those that the tool
/// does not know. For a doubt, <c>OtherReadings</c> reads the folder again with each fitting tool, so the error offers only lines that are
/// accepted. The rules are part of the identity of each migration, so they also affect the sharing of servers and the migration cache.
/// </remarks>
internal static class FolderReader
{
    /// <param name="path">The folder. A relative path starts at the directory of the test assembly.</param>
    /// <param name="tool">The tool that the user has named, if any.</param>
    /// <param name="placeholders">The user's values, if any.</param>
    public static List<FolderMigration> Read(string path, MigrationTool? tool, IReadOnlyDictionary<string, string>? placeholders)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var directory = Path.GetFullPath(path, AppContext.BaseDirectory);
        var copyItem = $"<Content Include=\"{path}/**\" CopyToOutputDirectory=\"PreserveNewest\" />";
        if (!Directory.Exists(directory))
        {
            throw new DirectoryNotFoundException(
                $"There is no directory '{directory}' with migrations. Let the build copy it: {copyItem}.");
        }

        var folder = new FolderListing(directory, new FolderCall(path), isToolNamed: tool is not null);
        var rules = tool is { } named ? KnownTools.Get(named) : KnownTools.Recognize(folder);
        if (placeholders is { Count: > 0 } && !rules.HasPlaceholders)
        {
            folder.Problems.Add($"There are values for placeholders, but MigrationTool.{rules.Tool} has no placeholders.");
        }

        Select(folder, rules);
        if (tool is null && rules.Tool == MigrationTool.Numbered)
        {
            DbUpRules.RefuseVariables(folder);
        }

        if (folder.Doubts.Count > 0)
        {
            folder.Problems.Add(OtherReadings.DescribeDoubts(folder, rules));
        }

        if (folder.Problems.Count > 0)
        {
            throw new SpecException($"The migration folder '{directory}'", [.. folder.Problems.Distinct()]);
        }

        var steps = folder.Steps.ConvertAll(step => Complete(folder, step, placeholders ?? new Dictionary<string, string>()));
        var summary = new FolderSummary(directory, folder.Call, rules.Name, folder.IsToolNamed, folder.Order, folder.Skipped);
        if (steps.Count == 0)
        {
            string[] sentences =
            [
                $"The directory '{directory}' has no migration by the rules of {rules.Name}.",
                .. MigrationReport.DescribeSkipped(summary.Skipped, MigrationReport.MaxNames),
                $"If files are missing, let the build copy them: {copyItem}.",
            ];
            throw new SpecException("Migrations", [string.Join(' ', sentences)]);
        }

        return steps.ConvertAll(step => new FolderMigration(step.File.FullPath, step.File.RelativePath, step.Settings, summary));
    }

    /// <summary>Settles each file of a folder: it runs, is skipped, is refused or is in doubt.</summary>
    public static void Select(FolderListing folder, ToolRules rules)
    {
        folder.IsToolProven = rules.IsProven(folder);
        rules.Select(folder);
        if (folder.IsToolGuessed)
        {
            DoubtExtraFiles(folder);
        }

        new UnsettledFiles(folder, rules).Settle();
        foreach (var step in folder.Steps)
        {
            GetRules(step).Check(folder, step.File);
        }
    }

    /// <summary>Of the tools that share a layout, only some read compressed files, and those below the level of the migrations.</summary>
    private static void DoubtExtraFiles(FolderListing folder)
    {
        var files = folder.Steps.ConvertAll(step => step.File);
        var migrations = files.FindAll(file => file.IsSql && FlywayFile.Parse(file)?.Prefix != "R");
        if (migrations.Count == 0)
        {
            return;
        }

        // A layout that begins deeper than in direct subfolders is meant to be read in full.
        var depth = migrations.Min(file => file.Depth);
        if (depth > 1 || files.Exists(file => file.Depth < depth))
        {
            return;
        }

        // A dump may have a date beside migrations that count from 001.
        var numberLengths = migrations.Select(GetNumberLength).Where(length => length > 0).ToHashSet();
        folder.Doubt(files.Where(file => file.Depth > depth), "deeper than the other migrations, so only some tools run it");
        folder.Doubt(
            files.Where(file => file.IsCompressedSql && !numberLengths.Contains(GetNumberLength(file))),
            "compressed and not numbered like the others, so it may be a backup");

        static int GetNumberLength(FolderFile file) => MigrationNames.GetDigits(file.Name).Length;
    }

    /// <summary>Among numbered files, each is read by the tool whose markers it has.</summary>
    private static ToolRules GetRules(FolderStep step) =>
        step.Settings.Tool == MigrationTool.Numbered ? KnownTools.RecognizeScript(step.File.Text) : KnownTools.Get(step.Settings.Tool);

    /// <summary>Adds what depends on the content of a file: whose markers it has, and the values of its placeholders.</summary>
    private static FolderStep Complete(FolderListing folder, FolderStep step, IReadOnlyDictionary<string, string> placeholders)
    {
        var rules = GetRules(step);
        var comparer = rules.IgnoresPlaceholderCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var values = new Dictionary<string, string>(comparer);
        foreach (var (name, value) in placeholders.Concat(step.Settings.Values).Concat(rules.FindOwnValues(step.File)))
        {
            values.TryAdd(name, value ?? throw new ArgumentException($"The value of '{name}' is null.", nameof(placeholders)));
        }

        return step with { Settings = step.Settings with { Tool = rules.Tool, IsToolNamed = folder.IsToolNamed, Values = values } };
    }
}

/// <summary>What was decided about a folder, for messages.</summary>
/// <param name="Directory">Its full path.</param>
/// <param name="Call">The path that the user gave.</param>
/// <param name="ToolName">Whose rules were followed.</param>
/// <param name="IsToolNamed">Whether the user has named that tool.</param>
/// <param name="Selected">The relative paths of the files that are to run.</param>
/// <param name="Skipped">All other files.</param>
internal sealed record FolderSummary(
    string Directory,
    FolderCall Call,
    string ToolName,
    bool IsToolNamed,
    IReadOnlyList<string> Selected,
    IReadOnlyList<SkippedFile> Skipped);
