using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>
/// Settles the files that mean nothing to the tool. An SQL file beside the migrations still runs, with a warning, unless the user has
/// named the tool. Its place in the order is that of its name.
/// </summary>
internal sealed class StrayScripts(FolderListing folder, ToolRules rules)
{
    private readonly bool _hasTopScripts = folder.TopScripts.Any(file => !UndoScripts.IsUndo(folder, file));
    private readonly HashSet<FolderFile> _candidates = [.. folder.StrayCandidates];
    private readonly HashSet<string> _migrationDirectories = [.. folder.Steps.Select(step => step.File.Parent)];
    private readonly string _reason =
        rules.Tool == MigrationTool.Numbered ? "not among the numbered files" : $"not a migration to {rules.Name}";

    public void Settle()
    {
        var strays = new List<FolderFile>();
        foreach (var file in folder.Files.Where(folder.IsOpen))
        {
            if (!TrySettle(file))
            {
                strays.Add(file);
            }
        }

        var migrations = folder.Steps.ToList();
        folder.Steps.Clear();
        RunAmong(migrations, strays);
        Warn(strays);
    }

    /// <summary>One warning names all, because the console shows only the first warnings.</summary>
    private void Warn(List<FolderFile> strays)
    {
        var call = folder.Call.With(rules.Tool);
        if (strays is [var only])
        {
            folder.WarnAboutRunning(strays, $"{only} is {_reason}, but it runs. To skip it, write {call}.");
        }
        else if (strays.Count > 1)
        {
            var names = MigrationNames.Join(strays);
            folder.WarnAboutRunning(strays, $"each of {names} is {_reason}, but it runs. To skip them, write {call}.");
        }
    }

    /// <returns>False for a script that must run.</returns>
    private bool TrySettle(FolderFile file)
    {
        var isNumbered = MigrationNames.IsNumbered(file.Name);
        var mentionsUndo = UndoScripts.MentionsUndo(file.Name) && !UndoScripts.CreatesTableOfItsName(file);
        if (!file.IsSql)
        {
            SkipOtherFile(file);
        }
        else if (UndoScripts.IsUndo(folder, file))
        {
            folder.Skip(file, UndoScripts.Reason);
        }
        else if (folder.IsToolNamed || (!IsBesideMigrations(file) && MigrationNames.IsSideFolder(file.Parent)))
        {
            folder.Skip(file, _reason);
        }
        else if (!IsBesideMigrations(file) || UndoScripts.IsUndoFolder(file.Parent) || (mentionsUndo && !isNumbered))
        {
            folder.SkipWithWarning(file, _reason);
        }
        else if (mentionsUndo && UndoScripts.UndoesItsVersion(folder, file))
        {
            folder.SkipWithWarning(file, UndoScripts.Reason);
        }
        else if (!isNumbered && FollowsMigration(file) && IsDestructive(file))
        {
            folder.SkipWithWarning(file, $"{_reason}, and only drops or deletes");
        }

        return !folder.IsOpen(file);
    }

    /// <summary>Numbers and Flyway's names are also used with tools that run every file, so they need stronger evidence.</summary>
    private bool IsDestructive(FolderFile file)
    {
        var mayRunEveryFile = folder.IsToolGuessed && rules.Tool is MigrationTool.Numbered or MigrationTool.Flyway;
        return mayRunEveryFile ? CleanupScripts.LosesData(folder, file) : CleanupScripts.MayLoseData(folder, file);
    }

    private void SkipOtherFile(FolderFile file)
    {
        if (MigrationNames.MayHoldSql(file.Name) && !MigrationNames.IsSideFolder(file.Parent))
        {
            folder.SkipWithWarning(file, _reason);
        }
        else
        {
            folder.Skip(file, "not SQL");
        }
    }

    private bool IsBesideMigrations(FolderFile file)
    {
        if (rules.Tool is MigrationTool.Numbered or MigrationTool.Liquibase)
        {
            return _candidates.Contains(file);
        }

        if (rules.Tool is MigrationTool.Prisma or MigrationTool.Diesel)
        {
            return file.Depth == 1 && !_hasTopScripts;
        }

        return file.Depth == (_hasTopScripts ? 0 : 1);
    }

    /// <summary>Before the first migration, there is nothing that a script could remove.</summary>
    private bool FollowsMigration(FolderFile file) =>
        folder.Steps.Exists(step => string.CompareOrdinal(GetKey(step.File), GetKey(file)) <= 0);

    /// <summary>Runs each stray script as late as possible, but before the migrations whose names all come after its own.</summary>
    private void RunAmong(List<FolderStep> migrations, List<FolderFile> strays)
    {
        var smallestLaterKeys = migrations.ConvertAll(step => GetKey(step.File));
        for (var index = migrations.Count - 2; index >= 0; index--)
        {
            if (string.CompareOrdinal(smallestLaterKeys[index + 1], smallestLaterKeys[index]) < 0)
            {
                smallestLaterKeys[index] = smallestLaterKeys[index + 1];
            }
        }

        var next = 0;
        foreach (var stray in strays.OrderBy(GetKey, StringComparer.Ordinal))
        {
            var key = GetKey(stray);
            while (next < migrations.Count && string.CompareOrdinal(smallestLaterKeys[next], key) <= 0)
            {
                folder.Steps.Add(migrations[next++]);
            }

            folder.Run(stray, new ScriptSettings(MigrationTool.Numbered));
        }

        folder.Steps.AddRange(migrations.Skip(next));
    }

    private string GetKey(FolderFile file)
    {
        // A script above the migrations only runs if it creates what they need, so it comes first.
        if (_candidates.Contains(file) && !_migrationDirectories.Contains(file.Parent) && file.Outline.Prepares)
        {
            return "";
        }

        // Among other names, Flyway's baselines count as versions, and its repeatable migrations follow them.
        var name = FlywayFile.Parse(file)?.Prefix switch
        {
            "B" => $"V{file.Name[1..]}",
            "R" => "W",
            _ => file.Name,
        };
        return MigrationNames.GetNaturalKey(_hasTopScripts ? name : $"{file.Parent}\0{name}");
    }
}
