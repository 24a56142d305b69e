using System.ComponentModel;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Tells the user how the folders of a spec were read: the tool, the order, and what was skipped.</summary>
/// <param name="migrations">The migrations of the spec that come from folders, in the order in which they run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MigrationReport(IEnumerable<FolderMigration> migrations)
{
    /// <summary>The length of a list in a message. The event log and the failure bundle have all names.</summary>
    internal const int MaxNames = 20;

    private readonly List<FolderMigration> _migrations = [.. migrations];

    /// <summary>Writes the report to the event log. Call it at each start, even from a cache.</summary>
    /// <param name="server">The server that gets the migrations.</param>
    public void Publish(Instance server)
    {
        ArgumentNullException.ThrowIfNull(server);
        foreach (var line in Describe())
        {
            server.Parts.Note(line);
        }
    }

    /// <summary>Returns the lines of the complete report, for a failure bundle. There are none without a folder.</summary>
    public IReadOnlyList<string> Describe() => [.. GroupByFolder().SelectMany(steps => DescribeFolder([.. steps], failed: null))];

    /// <summary>Returns a shortened report to append to the message of a failure. Each line follows a line break.</summary>
    /// <param name="failed">The migration; <see langword="null"/> if it comes from no folder.</param>
    public string DescribeFailure(FolderMigration? failed) => string.Concat(
        GroupByFolder().SelectMany(steps => DescribeFolder([.. steps], failed ?? steps.Last())).Select(line => Environment.NewLine + line));

    internal static IEnumerable<string> DescribeSkipped(IEnumerable<SkippedFile> files, int maxNames) => files
        .GroupBy(file => file.Reason, file => file.RelativePath).Take(maxNames)
        .Select(group => $"Skipped ({group.Key}): {Join([.. group], 0, maxNames)}.");

    private IEnumerable<IGrouping<FolderSummary, FolderMigration>> GroupByFolder() => _migrations.GroupBy(step => step.Folder);

    /// <param name="steps">The steps from one folder.</param>
    /// <param name="failed">The step around which the lists are shortened; null for complete lists.</param>
    private static List<string> DescribeFolder(List<FolderMigration> steps, FolderMigration? failed)
    {
        var folder = steps[0].Folder;
        var maxNames = failed is null ? int.MaxValue : MaxNames;
        var first = failed is null ? 0 : Math.Max(0, steps.IndexOf(failed) + 2 - MaxNames);
        var removed = folder.Selected.Except(steps.Select(step => step.RelativePath), StringComparer.Ordinal)
            .Select(path => new SkippedFile(path, "taken out of the list by the caller"));
        List<string> lines =
        [
            $"The folder '{folder.Directory}' was read by the rules of {folder.ToolName}.",
            $"Order: {Join(steps.ConvertAll(step => step.RelativePath), first, maxNames)}.",
            .. DescribeSkipped(folder.Skipped.Concat(removed), maxNames),
        ];
        if (failed?.Folder == folder && !folder.IsToolNamed && OtherReadings.FindOrderByNumber(folder) is { } line)
        {
            lines.Add($"To run the files by the numbers in their paths instead, write {line}.");
        }

        return lines;
    }

    private static string Join(List<string> names, int first, int maxNames)
    {
        var shown = names.Skip(first).Take(maxNames).ToList();
        var laterCount = names.Count - first - shown.Count;
        if (first > 0)
        {
            shown.Insert(0, $"({first} more)");
        }

        if (laterCount > 0)
        {
            shown.Add($"({laterCount} more)");
        }

        return string.Join(", ", shown);
    }
}
