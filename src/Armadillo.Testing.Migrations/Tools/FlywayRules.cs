using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>
/// Flyway reads all subfolders. It runs the newest baseline, the later versions, and then the repeatable migrations by description. Each
/// file has a transaction, and <c>${name}</c> needs a value.
/// </summary>
/// <remarks>
/// See ResourceNameParser, ResolvedMigrationComparator, SqlScriptMetadata and PlaceholderReplacingReader in
/// https://github.com/flyway/flyway/tree/main/flyway-core.
/// </remarks>
internal sealed partial class FlywayRules() : ToolRules(MigrationTool.Flyway, "Flyway")
{
    public override bool HasPlaceholders => true;

    public override bool IgnoresPlaceholderCase => true;

    public override FolderFile? FindEvidence(FolderListing folder)
    {
        var scripts = folder.Files.Where(file => file.IsSql && TypicalName().IsMatch(file.Name)).OrderBy(file => file.Depth).ToList();
        if (scripts is [] or [{ Depth: 0 }, ..])
        {
            return scripts.FirstOrDefault();
        }

        // Beside other scripts, a subfolder with Flyway's names may be an archive or a copy.
        var migration = scripts.Find(file => !MigrationNames.IsSideFolder(file.Parent));
        if (folder.TopScripts.Any())
        {
            return folder.TopScripts.Any(file => MigrationNames.IsNumbered(file.Name)) ? null : migration;
        }

        var above = folder.Files.Where(file => file is { IsSql: true, Depth: 1 } && !FlywayCallbacks.IsCallback(file));
        return scripts[0].Depth > 1 && above.Any(file => !UndoScripts.IsUndo(folder, file)) ? migration : scripts[0];
    }

    /// <summary>Evolve and users of DbUp have the same names for versions, but no callbacks, baselines or Java migrations.</summary>
    public override bool IsProven(FolderListing folder) => FlywayFile.FindConfiguration(folder) is not null
        || folder.Files.Any(file => FlywayCallbacks.IsCallback(file) || ExclusiveName().IsMatch(file.Name));

    public override void Select(FolderListing folder)
    {
        var callbacks = new FlywayCallbacks(folder);
        var migrations = new List<FlywayFile>();
        foreach (var file in folder.Files.Where(folder.IsOpen).Select(FlywayFile.Parse).OfType<FlywayFile>().ToList())
        {
            if (file.Prefix == "U")
            {
                folder.Skip(file.File, UndoScripts.Reason);
            }
            else
            {
                migrations.Add(file);
            }
        }

        var versions = migrations.FindAll(file => file.Prefix == "V");
        folder.Doubt(
            versions.Select(file => file.File).Where(file => file.IsSql && UndoScripts.IsUndo(folder, file)),
            "named like a version, but may undo a migration");
        ReportRepeatedVersions(folder, versions);
        callbacks.RunBeforeAll();
        Run(folder, migrations, callbacks);
        callbacks.RunAfterAll();
        RefuseOtherSuffixes(folder);
        ApplyConfiguration(folder);
    }

    public override IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file) =>
        [new("flyway:filename", file.Name), new("flyway:table", "flyway_schema_history")];

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        var text = source.Settings switch
        {
            { DisablesPlaceholders: true } => source.Text,
            { KeepsUnknownPlaceholders: true } => source.ReplaceKnown(source.Text, Placeholder()),
            _ => source.ReplaceAll(source.Text, Placeholder()),
        };
        if (!source.Settings.IsToolNamed && !source.Settings.DisablesTransaction && EvolveWithoutTransaction().IsMatch(text))
        {
            return [new(text, ScriptTransaction.IfNeeded)];
        }

        return [CreatePart(text, source.Settings.DisablesTransaction)];
    }

    private static void ReportRepeatedVersions(FolderListing folder, List<FlywayFile> versions)
    {
        const string Violation = "the same version, which Flyway does not allow";
        foreach (var files in versions.GroupBy(file => file.Version, file => file.File).Where(files => files.Skip(1).Any()))
        {
            var subfolders = files.Select(file => file.Parent).Distinct().ToList();
            var advice = subfolders.Count > 1 ? ". If a subfolder is a location of its own, pass its path instead" : "";
            folder.ReportViolation([.. files], Violation + advice);
        }
    }

    private static void RefuseOtherSuffixes(FolderListing folder)
    {
        var suffixes = Suffixes().Match(FlywayFile.FindConfiguration(folder)?.Text ?? "").Groups["suffix"].Captures;
        var others = folder.Files.Where(file => folder.IsOpen(file) && !file.IsSql).ToList();
        foreach (var file in others.Where(file => suffixes.Any(suffix => file.Name.EndsWith(suffix.Value, StringComparison.Ordinal))))
        {
            folder.Refuse(file, $"{file} has one of the sqlMigrationSuffixes. Run Flyway itself with SqlMigration.FromCode.");
        }
    }

    /// <summary>Leaves <c>${name}</c> as it is if the folder's configuration turns placeholders off, or has another prefix.</summary>
    private static void ApplyConfiguration(FolderListing folder)
    {
        var configuration = FlywayFile.FindConfiguration(folder)?.Text ?? "";
        var isOff = ReplacementOff().IsMatch(configuration);
        var prefix = OtherPrefix().Match(configuration).Groups["prefix"].Value;
        if (!isOff && prefix.Length == 0)
        {
            return;
        }

        for (var index = 0; index < folder.Steps.Count; index++)
        {
            var (file, settings) = folder.Steps[index];
            folder.Steps[index] = new FolderStep(file, settings with { KeepsUnknownPlaceholders = true });
            if (!isOff && !settings.DisablesPlaceholders && file.Text.Contains(prefix, StringComparison.Ordinal))
            {
                folder.Refuse(file, $"{file} has a placeholder with the prefix {prefix}. Run Flyway itself with SqlMigration.FromCode.");
            }
        }
    }

    private static void Run(FolderListing folder, List<FlywayFile> files, FlywayCallbacks callbacks)
    {
        var versioned = files.Where(file => file.Prefix != "R").OrderBy(file => file.Version, StringComparer.Ordinal).ToList();
        var baseline = versioned.FindLast(file => file.Prefix == "B");
        foreach (var file in versioned)
        {
            if (baseline is not null && file != baseline && string.CompareOrdinal(file.Version, baseline.Version) <= 0)
            {
                folder.Skip(file.File, $"replaced by the baseline {baseline.File}");
            }
            else
            {
                callbacks.RunMigration(file.File);
            }
        }

        var repeatable = files.Where(file => file.Prefix == "R").OrderBy(file => file.Description, StringComparer.Ordinal).ToList();
        callbacks.RunAfterVersions(hasRepeatable: repeatable.Count > 0);
        repeatable.ForEach(file => callbacks.RunMigration(file.File));
    }

    [GeneratedRegex("^([VB][0-9]+([._][0-9]+)*|R)__", RegexOptions.ExplicitCapture)]
    private static partial Regex TypicalName();

    [GeneratedRegex(@"^[BU][0-9][0-9._]*__|^[VR][0-9._]*__.*\.(java|kt|class|sql\.conf)$", RegexOptions.ExplicitCapture)]
    private static partial Regex ExclusiveName();

    [GeneratedRegex(@"\A\s*--.*\bevolve-tx-off\b", ScriptText.MarkerOptions)]
    private static partial Regex EvolveWithoutTransaction();

    /// <summary>A name has no quotes or commas, so JSON in a dollar quote, such as <c>$${"a": 1}$$</c>, is no placeholder.</summary>
    [GeneratedRegex(@"\$\{(?<name>[^}\n""',]{1,200})\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?placeholderReplacement[ \t]*=[ \t]*false", ScriptText.MarkerOptions)]
    private static partial Regex ReplacementOff();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?placeholderPrefix[ \t]*=[ \t""']*(?!\$\{)(?<prefix>[^\s""']+)", ScriptText.MarkerOptions)]
    private static partial Regex OtherPrefix();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?sqlMigrationSuffixes[ \t]*=([ \t""',\[]*(?<suffix>\.[\w.]+))+", ScriptText.MarkerOptions)]
    private static partial Regex Suffixes();
}
