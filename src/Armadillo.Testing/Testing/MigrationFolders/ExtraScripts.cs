using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>
/// Reviews the files that a guessed tool has selected, but that other tools ignore: those below the level of the migrations, and
/// compressed ones. They run unless their content speaks against it, and a warning names them either way.
/// </summary>
internal sealed class ExtraScripts(FolderListing folder, ToolRules rules)
{
    public void Review()
    {
        var files = folder.Steps.ConvertAll(step => step.File);
        var migrations = files.FindAll(file => file.IsSql && FlywayFile.Parse(file)?.Prefix != "R");
        if (!folder.IsToolGuessed || migrations.Count == 0 || rules.Tool == MigrationTool.ImageEntryPoint)
        {
            return;
        }

        // The migrations are at the top, or in its direct subfolders. A deeper layout is clearly meant to be read in full.
        var depth = migrations.Min(file => file.Depth);
        if (depth > 1 || files.Exists(file => file.Depth < depth))
        {
            return;
        }

        var extras = files.FindAll(file => file.Depth > depth || (file.IsCompressedSql && !MigrationNames.IsNumbered(file.Name)));
        var main = files.Except(extras).ToList();
        var running = new List<FolderFile>();
        foreach (var group in extras.GroupBy(file => file.Parent).Select(group => group.ToList()))
        {
            if (FindReasonToSkip(group, main) is not { } reason)
            {
                running.AddRange(group);
                continue;
            }

            group.ForEach(file => folder.Withdraw(file, reason));
            folder.Warnings.Add(
                $"these files are skipped ({reason}): {MigrationNames.Join(group)}. To run them, write {folder.Call.With(rules.Tool)}.");
        }

        if (running.Count > 0)
        {
            folder.Warnings.Add(
                $"these files run, although some tools ignore them: {MigrationNames.Join(running)}. To confirm that, write "
                + $"{folder.Call.With(rules.Tool)}. To skip one, append "
                + $".Where(step => !step.Name.EndsWith(\"{running[0].Name}\")).ToList().");
        }
    }

    private string? FindReasonToSkip(List<FolderFile> group, List<FolderFile> main)
    {
        if (RepeatsTable(group, main))
        {
            return "a second copy of the schema";
        }

        // A seed may begin by emptying its tables.
        var last = group.Skip(group.FindLastIndex(file => file.Outline.Adds) + 1);
        var isSeed = group.Exists(file => file.Outline.Adds);
        if (last.Where(file => !file.RelativePath.Split('/').Any(MigrationNames.IsNumbered))
            .Any(file => isSeed ? CleanupScripts.Wipes(folder, file) : CleanupScripts.LosesData(folder, file)))
        {
            return "maintenance that empties the database";
        }

        return null;
    }

    /// <summary>Whether the server would reject the files together, because both create a table.</summary>
    private bool RepeatsTable(List<FolderFile> group, List<FolderFile> main)
    {
        var scripts = folder.Steps.ConvertAll(step => step.File.Outline);
        var repeated = group.SelectMany(file => file.Outline.NewTables).Intersect(main.SelectMany(file => file.Outline.NewTables));

        // An archive comes before the migrations that replace it. Later files may build a table anew.
        if (folder.Steps.TakeWhile(step => step.File != group[0]).Any(step => main.Contains(step.File)))
        {
            repeated = repeated.Where(table => !scripts.Exists(script => script.MayDropIndirectly(table)));
        }

        return repeated.Except(scripts.SelectMany(script => script.Dropped)).Any() && !scripts.Exists(script => script.ChangesSchemas);
    }
}
