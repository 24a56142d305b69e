using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Tells a script that tidies up after the migrations from one that a developer runs to empty the database.</summary>
/// <remarks>
/// A staging table only holds rows on their way into another table, so removing it loses nothing. It is recognized by a name such as
/// <c>tmp_users</c>, or because a migration copies rows from it. All other tables are lasting.
/// </remarks>
internal static partial class CleanupScripts
{
    /// <summary>Whether a script removes a schema or all tables, or has a name such as "wipe" and empties one of them.</summary>
    public static bool Wipes(FolderListing folder, FolderFile file)
    {
        var script = file.Outline;
        if (!script.OnlyRemoves)
        {
            return false;
        }

        var tables = FindLastingTables(folder, file);
        return script.EmptiedSchemas.Any(schema => IsLastingSchema(folder, schema, tables))
            || (tables.Overlaps(script.Emptied) && (tables.IsSubsetOf(script.Emptied) || WipingName().IsMatch(file.Name)));
    }

    /// <summary>Whether a script <see cref="Wipes"/>, or empties a lasting table with rows or a key that no later script fills.</summary>
    public static bool LosesData(FolderListing folder, FolderFile file)
    {
        if (!file.Outline.OnlyRemoves)
        {
            return false;
        }

        var valuable = folder.Steps.SelectMany(step => step.File.Outline.Filled.Concat(step.File.Outline.Keyed));
        var refilled = folder.Files
            .Where(other => other.IsSql && other.Parent == file.Parent && string.CompareOrdinal(other.Name, file.Name) > 0)
            .Where(other => !UndoScripts.MayUndo(other)).SelectMany(other => other.Outline.Filled.Concat(other.Outline.CreatedTables));
        return Wipes(folder, file) || FindLastingTables(folder, file).Overlaps(file.Outline.Emptied.Intersect(valuable).Except(refilled));
    }

    /// <summary>Whether a script only removes, and what it removes is not just a staging table.</summary>
    public static bool MayLoseData(FolderListing folder, FolderFile file)
    {
        var script = file.Outline;
        var removesOtherThings = script.Emptied.Count == 0 && script.CreatedSchemas.Count == 0;
        return script.OnlyRemoves
            && (removesOtherThings || Wipes(folder, file) || FindLastingTables(folder, file).Overlaps(script.Emptied));
    }

    private static bool IsLastingSchema(FolderListing folder, string schema, HashSet<string> tables)
    {
        if (schema == "PUBLIC" || tables.Any(IsInSchema))
        {
            return true;
        }

        // With a search path, the names of the tables do not show their schema.
        var scripts = folder.Steps.ConvertAll(step => step.File.Outline);
        return !StagingName().IsMatch(schema) && scripts.Exists(script => script.CreatedSchemas.Contains(schema))
            && scripts.Exists(script => script.ChangesSchemas) && !scripts.Exists(script => script.CreatedTables.Any(IsInSchema));

        bool IsInSchema(string table) => table.StartsWith($"{schema}.", StringComparison.Ordinal);
    }

    /// <summary>Returns the tables of the migrations, without those that only stage rows for another.</summary>
    private static HashSet<string> FindLastingTables(FolderListing folder, FolderFile cleanup)
    {
        var scripts = folder.Steps.ConvertAll(step => step.File.Outline);
        var tables = scripts.SelectMany(script => script.CreatedTables).Where(table => !StagingName().IsMatch(table)).ToHashSet();

        // Migrations also copy from lasting tables. A table with a key that the script empties but leaves in place is one of them.
        var kept = scripts.SelectMany(script => script.Keyed).Intersect(cleanup.Outline.Emptied).Except(cleanup.Outline.Dropped);
        var targets = tables.Except(scripts.SelectMany(script => script.Sources).Except(kept)).ToHashSet();
        return targets.Count == 0 || WipingName().IsMatch(cleanup.Name) ? tables : targets;
    }

    [GeneratedRegex("wipe|reset|purge|truncate|tear_?down|destroy|nuke|(drop|delete|clear)[_-]?(all|tables|data)", MigrationNames.Options)]
    private static partial Regex WipingName();

    [GeneratedRegex("(^|[._])(staging|stg|import|te?mp|scratch|old|legacy)($|[._])", MigrationNames.Options)]
    private static partial Regex StagingName();
}
