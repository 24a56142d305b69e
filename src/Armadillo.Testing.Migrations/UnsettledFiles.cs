using System.Text;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Skips the files that mean nothing to the tool, and raises a doubt for each one that someone may expect to run.</summary>
internal sealed class UnsettledFiles(FolderListing folder, ToolRules rules)
{
    private readonly bool _hasTopScripts = folder.TopScripts.Any(file => !UndoScripts.IsUndo(folder, file));
    private readonly string _reason =
        rules.Tool == MigrationTool.Numbered ? "not among the numbered files" : $"not a migration to {rules.Name}";

    public void Settle()
    {
        foreach (var file in folder.Files.Where(folder.IsOpen))
        {
            if (file.IsSql && UndoScripts.IsUndo(folder, file))
            {
                folder.Skip(file, UndoScripts.Reason);
            }
            else if (folder.IsToolNamed || IsAside(file))
            {
                folder.Skip(file, file.IsSql ? _reason : "not SQL");
            }
            else if (MigrationNames.IsTable(file.Name))
            {
                SettleTable(file);
            }
            else if (IsScript(file))
            {
                folder.SkipInDoubt(file, _reason);
            }
            else
            {
                folder.Skip(file, "not SQL");
            }
        }
    }

    /// <summary>Whether a file is in a subfolder such as <c>archive</c>, and not at the level of the migrations.</summary>
    private bool IsAside(FolderFile file)
    {
        var readsFirstLevel = rules.Tool is not (MigrationTool.Numbered or MigrationTool.Liquibase) && !_hasTopScripts;
        var isAmongMigrations = readsFirstLevel && file is { IsSql: true, Depth: 1 };
        return MigrationNames.IsSideFolder(file.Parent) && !isAmongMigrations;
    }

    private bool IsScript(FolderFile file)
    {
        if (file.IsSql || MigrationNames.MayHoldSql(file.Name))
        {
            return true;
        }

        if (folder.IsToolGuessed && FillsGapInNumbers(file))
        {
            return true;
        }

        if (!folder.IsToolGuessed || !MigrationNames.IsUnsupportedScript(file.Name))
        {
            return false;
        }

        return MigrationNames.IsNumbered(file.Name) || !MigrationNames.IsProjectCode(file.Name);
    }

    /// <summary>A migration in C# may lie beside the SQL that was generated from it, which has the same number.</summary>
    private bool FillsGapInNumbers(FolderFile file) => Path.GetExtension(file.Name) is "" or ".cs" && MigrationNames.IsNumbered(file.Name)
        && !folder.Steps.Exists(step => MigrationNames.GetNumber(step.File.Name) == MigrationNames.GetNumber(file.Name));

    private void SettleTable(FolderFile file)
    {
        var name = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(file.Name));
        if (folder.Files.Any(script => script.IsAnySql && script.Text.Contains(name, StringComparison.OrdinalIgnoreCase)))
        {
            folder.Skip(file, "a script names it");
        }
        else
        {
            folder.SkipInDoubt(file, "rows that no script loads");
        }
    }
}
