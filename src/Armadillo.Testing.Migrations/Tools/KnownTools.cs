using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Finds the rules of a tool, by its name or by the evidence in a folder.</summary>
internal static class KnownTools
{
    private static readonly ToolRules[] _byName = [new FlywayRules(), new GolangMigrateRules(), new PostgratorRules()];
    private static readonly ToolRules[] _bySubfolders = [new PrismaRules(), new DieselRules()];
    private static readonly ToolRules[] _byLocation = [new SupabaseRules(), new ImageEntryPointRules()];

    private static readonly ToolRules[] _byMarkers =
        [new GooseRules(), new DbmateRules(), new SqlMigrateRules(), new TernRules(), new MyBatisRules(), new LiquibaseRules()];

    private static readonly ToolRules[] _all =
    [
        .. _byName, .. _bySubfolders, .. _byMarkers, .. _byLocation, new NumberedRules(), new SqlxRules(), new NodePgMigrateRules(),
        new DbUpRules(MigrationTool.DbUp), new DbUpRules(MigrationTool.DbUpWithSubfolders),
    ];

    public static ToolRules Get(MigrationTool tool) =>
        Array.Find(_all, rules => rules.Tool == tool)
        ?? throw new ArgumentOutOfRangeException(nameof(tool), tool, "There is no such tool.");

    /// <summary>Returns the tool whose markers a file has, or else the convention of numbered files.</summary>
    public static ToolRules RecognizeScript(string text) =>
        Array.Find(_byMarkers, rules => rules.HasMarkers(text)) ?? Get(MigrationTool.Numbered);

    /// <summary>Returns the tool of a folder. A folder with the names of two tools is in doubt.</summary>
    public static ToolRules Recognize(FolderListing folder)
    {
        var named = FindEvidence(folder, [.. _bySubfolders, .. _byName]);
        var marked = FindEvidence(folder, _byMarkers);

        // Markers at the top say more than names in a subfolder, which these tools do not read.
        if (marked.Count > 0)
        {
            named.RemoveAll(evidence => evidence.File.Depth > 0 && evidence.Rules.Tool == MigrationTool.Flyway);
        }

        // A tool with markers also accepts a name such as 1_name.up.sql.
        if (marked is [var only] && named is [{ Rules.Tool: MigrationTool.GolangMigrate }] && MarksBothKindsOfNames(folder, only.Rules))
        {
            return only.Rules;
        }

        if (named.Count > 1)
        {
            named = [.. named.OrderBy(evidence => !evidence.Rules.IsProven(folder)).ThenBy(evidence => evidence.File.Depth)];
            named.ForEach(evidence => folder.Doubt([evidence.File], $"named for {evidence.Rules.Name}"));
            folder.RivalTools.AddRange(named.Skip(1).Select(evidence => evidence.Rules.Tool));
        }

        if (named.Count > 0)
        {
            return named[0].Rules;
        }

        // With the markers of several tools, each file is read by its own.
        var others = marked.Count > 0 ? marked : FindEvidence(folder, _byLocation);
        return others.Count == 1 ? others[0].Rules : Get(MigrationTool.Numbered);
    }

    private static bool MarksBothKindsOfNames(FolderListing folder, ToolRules rules)
    {
        var scripts = folder.TopScripts.Where(file => MigrationNames.IsNumbered(file.Name) && !UndoScripts.IsUndo(folder, file))
            .ToLookup(file => file.Name.Contains(".up.", StringComparison.OrdinalIgnoreCase), file => file.Text);
        return scripts[true].All(rules.HasMarkers) && scripts[false].Any(rules.HasMarkers);
    }

    private static List<ToolEvidence> FindEvidence(FolderListing folder, ToolRules[] tools)
    {
        var evidence = new List<ToolEvidence>();
        foreach (var rules in tools)
        {
            if (rules.FindEvidence(folder) is { } file)
            {
                evidence.Add(new ToolEvidence(rules, file));
            }
        }

        return evidence;
    }

    private sealed record ToolEvidence(ToolRules Rules, FolderFile File);
}
