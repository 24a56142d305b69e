using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Liquibase runs each changeset of a formatted SQL file in a transaction. Here, the names of the files give the order.</summary>
/// <remarks>See AbstractFormattedChangeLogParser in https://github.com/liquibase/liquibase.</remarks>
internal sealed partial class LiquibaseRules() : ToolRules(MigrationTool.Liquibase, "Liquibase")
{
    private const string Remedy = "Run Liquibase itself with SqlMigration.FromCode.";

    public override bool HasSections => true;

    public override bool HasPlaceholders => true;

    public override bool HasMarkers(string text) => Header().IsMatch(text);

    public override FolderFile? FindEvidence(FolderListing folder) => base.FindEvidence(folder) ?? FindChangelogs(folder).FirstOrDefault();

    /// <summary>Markers prove the tool, but the changelog that selects its files is not read.</summary>
    public override bool IsProven(FolderListing folder) => false;

    public override void Select(FolderListing folder)
    {
        foreach (var file in FindChangelogs(folder))
        {
            folder.Refuse(file, $"{file} is a changelog that is not SQL, and cannot be read here. {Remedy}");
        }

        new NumberedSelection(folder, Defaults).Select();

        // A property also holds in the later files, and its first value wins.
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var index = 0; index < folder.Steps.Count; index++)
        {
            var step = folder.Steps[index];
            folder.Steps[index] = step with { Settings = step.Settings with { Values = properties } };
            properties = properties.Concat(FindOwnValues(step.File)).DistinctBy(property => property.Key).ToDictionary();
        }
    }

    public override IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file) => Property().Matches(file.Text)
        .Select(match => KeyValuePair.Create(match.Groups["name"].Value, match.Groups["value"].Value));

    public override void Check(FolderListing folder, FolderFile file)
    {
        if (Condition().IsMatch(file.Text))
        {
            folder.Refuse(file, $"{file} has preconditions or 'dbms', which cannot be evaluated here. {Remedy}");
        }

        if (Include().IsMatch(file.Text))
        {
            folder.Refuse(file, $"{file} includes other changelogs, which cannot be followed here. {Remedy}");
        }

        if (ScriptText.FindCode(file.Text) < FindFirstChangeset(file.Text))
        {
            folder.Doubt([file], $"statements before the first changeset, which {Name} leaves out");
        }
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        if (IgnoredLineCount().Match(source.Text) is { Success: true } count)
        {
            throw ScriptText.CreateProblem(source.Text, count.Index, "write ignoreLines:start and ignoreLines:end in place of a number.");
        }

        var text = source.ReplaceAll(IgnoredLines().Replace(source.Text, lines => ScriptText.Blank(lines.Value)), Parameter());
        var start = FindFirstChangeset(text);
        return [.. ScriptText.SplitBefore(ScriptText.Blank(text[..start]) + text[start..], Changeset()).Select(ReadChangeset)];
    }

    /// <summary>A file without changesets is plain SQL, all of which runs.</summary>
    private static int FindFirstChangeset(string text) => Header().IsMatch(text) ? Changeset().Match(text).Index : 0;

    private static IEnumerable<FolderFile> FindChangelogs(FolderListing folder) => folder.Files
        .Where(file => !MigrationNames.IsSideFolder(file.Parent))
        .Where(file => ChangelogName().IsMatch(file.Name) && file.Text.Contains("databaseChangeLog", StringComparison.Ordinal));

    private static ScriptPart ReadChangeset(string text)
    {
        var attributes = Changeset().Match(text).Value;
        var isIgnored = attributes.Contains(" ignore:true", StringComparison.OrdinalIgnoreCase);
        var disablesTransaction = attributes.Contains(" runInTransaction:false", StringComparison.OrdinalIgnoreCase);
        return CreatePart(isIgnored ? ScriptText.Blank(text) : text, disablesTransaction);
    }

    [GeneratedRegex(@"\.(xml|ya?ml|json)$", MigrationNames.Options)]
    private static partial Regex ChangelogName();

    [GeneratedRegex(@"\A\s*--[ \t]*liquibase formatted", ScriptText.MarkerOptions)]
    private static partial Regex Header();

    [GeneratedRegex(@"^[ \t]*--[ \t]*changeset[ \t].*", ScriptText.MarkerOptions)]
    private static partial Regex Changeset();

    [GeneratedRegex(@"^[ \t]*--[ \t]*(precondition|changeset[ \t].*[ \t]dbms:)", ScriptText.MarkerOptions)]
    private static partial Regex Condition();

    [GeneratedRegex(@"^[ \t]*--[ \t]*include(All)?[ \t]+(file|path):", ScriptText.MarkerOptions)]
    private static partial Regex Include();

    [GeneratedRegex(@"^[ \t]*--[ \t]*ignoreLines:start(?s:.*?)(^[ \t]*--[ \t]*ignoreLines:end|\z)", ScriptText.MarkerOptions)]
    private static partial Regex IgnoredLines();

    [GeneratedRegex(@"^[ \t]*--[ \t]*ignoreLines:[0-9]", ScriptText.MarkerOptions)]
    private static partial Regex IgnoredLineCount();

    [GeneratedRegex(
        @"^--[ \t]*property[ \t]+name:(?<name>\S+)[ \t]+value:(""(?<value>[ !#-~]*)""|(?<value>[!-~]+))\s", ScriptText.MarkerOptions)]
    private static partial Regex Property();

    [GeneratedRegex(@"\$\{(?<name>[\w.-]+)\}")]
    private static partial Regex Parameter();
}
