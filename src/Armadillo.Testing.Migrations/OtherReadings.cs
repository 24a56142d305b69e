using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Finds the lines of C# that a message offers. It reads the folder with each, so it offers none that is refused again.</summary>
internal static class OtherReadings
{
    private static readonly MigrationTool[] _plainTools =
        [MigrationTool.Numbered, MigrationTool.ImageEntryPoint, MigrationTool.DbUp, MigrationTool.DbUpWithSubfolders];

    /// <summary>Returns the doubts about a folder, and what each line that names a tool does with the files in doubt.</summary>
    public static string DescribeDoubts(FolderListing folder, ToolRules rules)
    {
        var doubts = folder.Doubts.GroupBy(doubt => doubt.Value, doubt => doubt.Key)
            .Select(files => $"{MigrationNames.Join([.. files])}: {files.Key}.");
        var advice = Advise(folder, FindChoices(folder, rules)).Select(line => $"{Environment.NewLine}    {line}");
        return string.Join(' ', doubts) + string.Concat(advice);
    }

    /// <summary>Returns the line for the first of some tools that runs the same files in the same order; null if none does.</summary>
    public static string? FindSameOrder(FolderSummary folder, params MigrationTool[] tools) => tools
        .Where(tool => TryRead(folder.Directory, folder.Call, tool)?.SequenceEqual(folder.Selected) == true)
        .Select(folder.Call.With).FirstOrDefault();

    /// <summary>Returns the line that runs the same files by the numbers in their paths; null if that is no other order.</summary>
    public static string? FindOrderByNumber(FolderSummary folder)
    {
        var order = TryRead(folder.Directory, folder.Call, MigrationTool.Numbered) ?? [];
        var isOtherOrder = order.ToHashSet().SetEquals(folder.Selected) && !order.SequenceEqual(folder.Selected);
        return isOtherOrder ? folder.Call.With(MigrationTool.Numbered) : null;
    }

    private static IEnumerable<string> Advise(FolderListing folder, List<Choice> choices)
    {
        if (choices.Count == 0)
        {
            yield return "Correct the folder, name each file with SqlMigration.FromFile, or run your tool with SqlMigration.FromCode.";
            yield break;
        }

        var skipped = folder.Doubts.Keys.Except(choices[0].Order).ToLookup(path => folder.Find(path)!.IsAnySql);
        if (skipped[false].FirstOrDefault() is { } other)
        {
            yield return $"If the database needs {other}, do its work with SqlMigration.FromCode.";
        }

        foreach (var choice in choices)
        {
            yield return $"Write {folder.Call.With(choice.Tool)} to {DescribeEffect(folder, choice.Order)}.";
        }

        if (folder.IsToolGuessed)
        {
            yield return "If the folder is for another tool, name that one.";
        }

        if (choices[0].Order.FindLast(folder.Doubts.ContainsKey) is { } running)
        {
            yield return $"To leave out a file that runs, append {FolderCall.Without(running)}.";
        }

        if (skipped[true].FirstOrDefault(path => folder.Find(path)!.IsSql) is { } script)
        {
            yield return $"To run a script that is skipped, add {folder.Call.ForFile(script)}.";
        }
    }

    private static List<Choice> FindChoices(FolderListing folder, ToolRules rules)
    {
        MigrationTool[] recognized = [rules.Tool, .. folder.RivalTools];
        MigrationTool[] others = folder.IsToolProven ? [MigrationTool.Numbered] : _plainTools;
        var certain = folder.Order.Except(folder.Doubts.Keys).ToList();
        var choices = new List<Choice>();
        foreach (var tool in recognized.Union(others))
        {
            if (TryRead(folder.Directory.FullName, folder.Call, tool, mayRunDownSections: recognized.Contains(tool)) is not { } order)
            {
                continue;
            }

            var fits = recognized.Contains(tool) || order.Except(folder.Doubts.Keys).SequenceEqual(certain);
            if (fits && !choices.Exists(choice => choice.Order.SequenceEqual(order)))
            {
                choices.Add(new Choice(tool, order));
            }
        }

        return choices;
    }

    private static List<string>? TryRead(string directory, FolderCall call, MigrationTool tool, bool mayRunDownSections = false)
    {
        var folder = new FolderListing(directory, call, isToolNamed: true);
        var rules = KnownTools.Get(tool);
        FolderReader.Select(folder, rules);
        if (folder.Problems.Count > 0 || folder.Steps.Count == 0)
        {
            return null;
        }

        var runsDownSections = !rules.HasSections && folder.Steps.Exists(step => DownSections.HasAny(step.File.Text));
        return runsDownSections && !mayRunDownSections ? null : folder.Order;
    }

    private static string DescribeEffect(FolderListing folder, List<string> order)
    {
        var running = order.FindAll(folder.Doubts.ContainsKey);
        var skipped = folder.Doubts.Keys.Union(folder.Order).Except(order).ToList();
        return (running.Count, skipped.Count) switch
        {
            (0, _) => $"skip {MigrationNames.Join(skipped)}",
            (_, 0) => $"run {MigrationNames.Join(running)}",
            _ => $"run {MigrationNames.Join(running)}, and skip {MigrationNames.Join(skipped)}",
        };
    }

    /// <param name="Tool">The tool to name.</param>
    /// <param name="Order">The relative paths of the files that then run.</param>
    private sealed record Choice(MigrationTool Tool, List<string> Order);
}
