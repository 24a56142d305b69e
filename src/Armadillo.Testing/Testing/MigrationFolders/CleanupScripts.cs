using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Tells a script that tidies up after the migrations from one that a developer runs to empty the database.</summary>
internal static partial class CleanupScripts
{
    /// <summary>Whether a script removes the schema or all tables, or has a name such as "wipe" and empties one of them.</summary>
    public static bool Wipes(FolderListing folder, FolderFile file)
    {
        var script = file.Outline;
        if (!script.OnlyRemoves)
        {
            return false;
        }

        var tables = FindLastingTables(folder, file);
        return script.EmptiesSchema
            || (tables.Overlaps(script.Emptied) && (tables.IsSubsetOf(script.Emptied) || WipingName().IsMatch(file.Name)));
    }

    /// <summary>Whether a script only removes, and what it removes is not just a staging table.</summary>
    public static bool MayLoseData(FolderListing folder, FolderFile file)
    {
        var script = file.Outline;
        return script.OnlyRemoves
            && (script.EmptiesSchema || script.Emptied.Count == 0 || FindLastingTables(folder, file).Overlaps(script.Emptied));
    }

    /// <summary>Returns the tables of the migrations, without those that only stage rows for another.</summary>
    private static HashSet<string> FindLastingTables(FolderListing folder, FolderFile cleanup)
    {
        var scripts = folder.Steps.ConvertAll(step => step.File.Outline);
        var tables = scripts.SelectMany(script => script.CreatedTables).Where(table => !StagingName().IsMatch(table)).ToHashSet();

        // Migrations also copy from lasting tables, so the name of the script is the stronger evidence.
        var targets = tables.Except(scripts.SelectMany(script => script.Sources)).ToHashSet();
        return targets.Count == 0 || WipingName().IsMatch(cleanup.Name) ? tables : targets;
    }

    [GeneratedRegex("wipe|reset|purge|truncate|tear_?down|destroy|nuke|(drop|delete|clear)[_-]?(all|tables|data)", MigrationNames.Options)]
    private static partial Regex WipingName();

    [GeneratedRegex("(^|[._])(staging|stg|import|te?mp|scratch|old|legacy)($|[._])", MigrationNames.Options)]
    private static partial Regex StagingName();
}
