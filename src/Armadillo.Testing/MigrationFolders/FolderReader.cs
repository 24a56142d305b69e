using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Turns a folder into migrations: lists its files, finds the tool, and lets the tool's rules settle each file.</summary>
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

        folder.IsToolProven = rules.IsProven(folder);
        rules.Select(folder);
        new ExtraScripts(folder, rules).Review();
        FallbackOrder.Apply(folder, rules);
        new StrayScripts(folder, rules).Settle();
        if (folder.Problems.Count > 0)
        {
            throw new SpecException($"The migration folder '{directory}'", [.. folder.Problems.Distinct()]);
        }

        var isToolUnknown = tool is null && rules.Tool == MigrationTool.Numbered;
        if (isToolUnknown)
        {
            DbUpRules.WarnAboutVariables(folder);
        }

        var values = placeholders ?? new Dictionary<string, string>();
        var steps = folder.Steps.ConvertAll(step => Complete(folder, step, isToolUnknown, values));
        WarnAboutDownLines(folder, steps);
        var summary = new FolderSummary(
            directory, folder.Call, rules.Name, [.. steps.Select(step => step.File.RelativePath).Distinct()], folder.Skipped,
            [.. folder.Warnings.Distinct()], folder.WarnedFiles);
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

    private static void WarnAboutDownLines(FolderListing folder, List<FolderStep> steps)
    {
        var places = new List<string>();
        var comments = new List<string>();
        foreach (var (file, settings) in steps.DistinctBy(step => step.File))
        {
            if (settings.Tool == MigrationTool.Numbered || (!folder.IsToolNamed && !KnownTools.Get(settings.Tool).HasSections))
            {
                var lines = new List<(int Number, bool IsMarker)>();
                DownSections.RemoveAny(file.Text, refusesDoubt: false, lines);
                lines.ForEach(line => (line.IsMarker ? places : comments).Add($"{file} (line {line.Number})"));
            }
        }

        if (comments.Count > 0)
        {
            folder.Warnings.Add(
                $"what follows '-- Down migration' runs in {MigrationNames.Join(comments)}. To skip it, write the lines "
                + "'-- Up Migration' and '-- Down Migration' without further words. For a comment, begin it with other words.");
        }

        if (places.Count > 0)
        {
            folder.Warnings.Add(
                $"what follows '-- Down migration' does not run in {MigrationNames.Join(places)}. To confirm that, write the lines "
                + "'-- Up Migration' and '-- Down Migration' without further words. For a comment, begin it with other words.");
        }
    }

    /// <summary>Adds what depends on the content of a file: whose markers it has, and the values of its placeholders.</summary>
    private static FolderStep Complete(
        FolderListing folder, FolderStep step, bool isToolUnknown, IReadOnlyDictionary<string, string> placeholders)
    {
        var tool = step.Settings.Tool;
        var rules = tool == MigrationTool.Numbered ? KnownTools.RecognizeScript(step.File.Text) : KnownTools.Get(tool);
        var comparer = rules.IgnoresPlaceholderCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var values = new Dictionary<string, string>(comparer);
        foreach (var (name, value) in placeholders.Concat(step.Settings.Values).Concat(rules.FindOwnValues(step.File)))
        {
            values.TryAdd(name, value ?? throw new ArgumentException($"The value of '{name}' is null.", nameof(placeholders)));
        }

        folder.Warnings.AddRange(rules.FindWarnings(step.File, values));
        var settings = step.Settings with
        {
            Tool = rules.Tool,
            IsToolNamed = folder.IsToolNamed,
            HasDbUpName = isToolUnknown && DbUpRules.IsTypicalName(step.File.Name),
            Values = values,
        };
        return step with { Settings = settings };
    }
}

/// <summary>What was decided about a folder, for messages.</summary>
/// <param name="Directory">Its full path.</param>
/// <param name="Call">The path that the user gave.</param>
/// <param name="ToolName">Whose rules were followed.</param>
/// <param name="Selected">The relative paths of the files that are to run.</param>
/// <param name="Skipped">All other files.</param>
/// <param name="Warnings">What the user may not expect.</param>
/// <param name="WarnedFiles">The files of each warning which says that they run.</param>
internal sealed record FolderSummary(
    string Directory,
    FolderCall Call,
    string ToolName,
    IReadOnlyList<string> Selected,
    IReadOnlyList<SkippedFile> Skipped,
    IReadOnlyList<string> Warnings,
    IReadOnlyDictionary<string, List<string>> WarnedFiles);
