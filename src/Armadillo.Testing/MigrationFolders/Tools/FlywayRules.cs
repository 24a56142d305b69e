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
        if (!folder.TopScripts.Any())
        {
            var above = folder.Files.Where(file => file is { IsSql: true, Depth: 1 } && scripts[0].Depth > 1);
            return above.Any(file => HoldsSchema(file, scripts)) ? null : scripts[0];
        }

        var hasNumberedTop = folder.TopScripts.Any(file => MigrationNames.IsNumbered(file.Name));
        if (hasNumberedTop || folder.TopScripts.Any(file => HoldsSchema(file, scripts)))
        {
            return null;
        }

        return scripts.Find(file => !MigrationNames.IsSideFolder(file.Parent));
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
            else if (!folder.IsToolNamed && file.Prefix == "V" && file.File.IsSql && UndoScripts.IsUndo(folder, file.File))
            {
                folder.SkipWithWarning(file.File, $"{UndoScripts.Reason}, but has the name of a version");
            }
            else
            {
                migrations.Add(file);
            }
        }

        callbacks.RunBeforeAll();
        foreach (var location in FindLocations(folder, migrations))
        {
            RunLocation(folder, location, callbacks);
        }

        callbacks.RunAfterAll();
        FlywayPlaceholders.Settle(folder);
    }

    public override IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file) =>
        [new("flyway:filename", file.Name), new("flyway:table", "flyway_schema_history")];

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        var text = FlywayPlaceholders.Replace(source);
        if (!source.Settings.IsToolNamed && !source.Settings.DisablesTransaction && EvolveWithoutTransaction().IsMatch(text))
        {
            return [new(text, ScriptTransaction.IfNeeded)];
        }

        return [CreatePart(text, source.Settings.DisablesTransaction)];
    }

    /// <summary>Whether a script such as <c>schema.sql</c> cannot run together with the versions, and so must stand for them.</summary>
    private static bool HoldsSchema(FolderFile script, List<FolderFile> versions)
    {
        var outline = script.Outline;
        if (FlywayCallbacks.IsCallback(script) || UndoScripts.MayUndo(script) || outline.ChangesSchemas)
        {
            return false;
        }

        var runsAfterVersions = script.Depth == 0
            ? string.CompareOrdinal(script.Name, "V") > 0
            : string.CompareOrdinal(script.Parent, versions[0].Parent) > 0;
        if (!runsAfterVersions)
        {
            return CreationConflicts.Find([script, .. SortByVersion(versions)]).Exists(conflict => conflict.Earlier == script);
        }

        var created = versions.SelectMany(file => file.Outline.CreatedTables);
        var dropped = versions.Append(script).SelectMany(file => file.Outline.Dropped);
        var missing = versions.SelectMany(file => file.Outline.Used).Except(versions.SelectMany(file => file.Outline.Created));
        return outline.NewTables.Overlaps(created.Except(dropped)) || outline.CreatedTables.Overlaps(missing);
    }

    private static IEnumerable<FolderFile> SortByVersion(List<FolderFile> files) => files.Select(FlywayFile.Parse).OfType<FlywayFile>()
        .OrderBy(file => file.Prefix == "R").ThenBy(file => file.Version, StringComparer.Ordinal).Select(file => file.File);

    /// <summary>Flyway allows each version once. A folder that repeats one in another subfolder cannot be one location.</summary>
    private static List<List<FlywayFile>> FindLocations(FolderListing folder, List<FlywayFile> migrations)
    {
        var repeated = migrations.Where(file => file.Prefix == "V").GroupBy(file => file.Version, file => file.File)
            .Where(version => version.Skip(1).Any()).ToList();
        if (repeated.Count == 0)
        {
            return [migrations];
        }

        folder.ReportViolation($"{string.Join(" and ", repeated[0])} have the same version, which Flyway does not allow in one location.");
        if (repeated.TrueForAll(version => version.DistinctBy(file => file.Parent).Count() == 1))
        {
            return [migrations];
        }

        if (migrations.Exists(file => file.Prefix == "V" && file.File.Depth == 0))
        {
            migrations.FindAll(file => file.File.Depth > 0).ForEach(file => folder.Skip(file.File, "in another location"));
            return [migrations.FindAll(file => file.File.Depth == 0)];
        }

        return
        [
            .. migrations.GroupBy(file => file.File.Parent).OrderBy(location => location.Key.Length == 0)
                .ThenBy(location => MigrationNames.GetNaturalKey(location.Key), StringComparer.Ordinal)
                .Select(location => location.ToList()),
        ];
    }

    private static void RunLocation(FolderListing folder, List<FlywayFile> files, FlywayCallbacks callbacks)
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
}
