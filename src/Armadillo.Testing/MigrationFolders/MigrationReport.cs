using System.ComponentModel;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Tells the user how the folders of a spec were read: the tool, the order, and what was skipped.</summary>
/// <param name="migrations">The migrations of the spec that come from folders, in the order in which they run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MigrationReport(IEnumerable<FolderMigration> migrations)
{
    /// <summary>The length of a list in a message. The event log and the failure bundle have all names.</summary>
    internal const int MaxNames = 20;

    private const int MaxWarnings = 10;

    private readonly List<FolderMigration> _migrations = [.. migrations];

    /// <summary>Writes the report to the event log, and its warnings to the console. Call it at each start, even from a cache.</summary>
    /// <param name="server">The server that gets the migrations.</param>
    public void Publish(Instance server)
    {
        ArgumentNullException.ThrowIfNull(server);
        foreach (var line in Describe())
        {
            server.Parts.Note(line);
        }

        // Runners hide the progress by default, and a start belongs to no test.
        var warnings = FindWarnings();
        foreach (var warning in warnings.Take(MaxWarnings))
        {
            ConsoleLine.WriteAlways($"[{server.Name}] warning: {warning}");
        }

        if (warnings.Count > MaxWarnings)
        {
            ConsoleLine.WriteAlways($"[{server.Name}] warning: the event log has {warnings.Count - MaxWarnings} more warnings.");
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

    /// <summary>A warning about a file that the user has taken out of the list is void.</summary>
    internal List<string> FindWarnings() =>
        [.. GroupByFolder().SelectMany(steps => FindWarnings([.. steps]).Select(warning => $"in '{steps.Key.Call.Path}', {warning}"))];

    private IEnumerable<IGrouping<FolderSummary, FolderMigration>> GroupByFolder() => _migrations.GroupBy(step => step.Folder);

    private static IEnumerable<string> FindWarnings(List<FolderMigration> steps)
    {
        var folder = steps[0].Folder;
        var removed = FindRemoved(steps).ToHashSet(StringComparer.Ordinal);
        return folder.Warnings.Where(warning => folder.WarnedFiles.TryGetValue(warning, out var files)
            ? !removed.IsSupersetOf(files)
            : !removed.Any(path => warning.StartsWith($"{path} ", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> FindRemoved(List<FolderMigration> steps) =>
        steps[0].Folder.Selected.Except(steps.Select(step => step.RelativePath), StringComparer.Ordinal);

    /// <param name="steps">The steps from one folder.</param>
    /// <param name="failed">The step around which the lists are shortened; null for complete lists.</param>
    private static List<string> DescribeFolder(List<FolderMigration> steps, FolderMigration? failed)
    {
        var folder = steps[0].Folder;
        var maxNames = failed is null ? int.MaxValue : MaxNames;
        var first = failed is null ? 0 : Math.Max(0, steps.IndexOf(failed) + 2 - MaxNames);
        var removed = FindRemoved(steps).Select(path => new SkippedFile(path, "taken out of the list by the caller"));
        return
        [
            $"The folder '{folder.Directory}' was read by the rules of {folder.ToolName}.",
            $"Order: {Join(steps.ConvertAll(step => step.RelativePath), first, maxNames)}.",
            .. DescribeSkipped(folder.Skipped.Concat(removed), maxNames),
            .. FindWarnings(steps).Take(maxNames).Select(warning => $"Warning: {warning}"),
        ];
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
