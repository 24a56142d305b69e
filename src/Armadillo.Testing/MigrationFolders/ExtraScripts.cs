using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>
/// Reviews the files that a recognized tool has selected, but that other tools ignore: those below the level of the migrations, and
/// compressed ones. They run unless their content speaks against it. A warning names them, unless they run and the tool is proven.
/// </summary>
internal sealed class ExtraScripts(FolderListing folder, ToolRules rules)
{
    private readonly List<FolderFile> _files = folder.Steps.ConvertAll(step => step.File);

    public void Review()
    {
        if (folder.IsToolNamed || rules.Tool == MigrationTool.ImageEntryPoint || FindMigrationDepth() is not { } depth)
        {
            return;
        }

        var extras = _files.Where(file => file.Depth > depth || (file.IsCompressedSql && !IsInSequence(file))).Distinct().ToList();
        if (extras.Count == 0)
        {
            return;
        }

        SkipSecondSchemas(extras);
        SkipEarlyUses(extras);
        if (folder.IsToolGuessed)
        {
            SkipMaintenance(extras);
            WarnAboutRunning(extras);
        }
    }

    /// <summary>An archive may have further subfolders, and a compressed file at the top stands alone.</summary>
    private static string GetUnit(FolderFile file) => file.RelativePath.Split('/')[0];

    /// <summary>Whether a file is numbered like the others. A dump may have a date beside migrations that count from 001.</summary>
    private bool IsInSequence(FolderFile file) => MigrationNames.GetDigits(file.Name).Length is > 0 and var length
        && _files.Exists(other => other.IsSql && MigrationNames.GetDigits(other.Name).Length == length);

    /// <summary>Returns 0 for migrations at the top, and 1 for direct subfolders. A deeper layout is meant to be read in full.</summary>
    private int? FindMigrationDepth()
    {
        var migrations = _files.FindAll(file => file.IsSql && FlywayFile.Parse(file)?.Prefix != "R");
        if (migrations.Count == 0)
        {
            return null;
        }

        // Scripts that will run as strays are the real migrations if the tool has only found samples or an archive.
        if (migrations.TrueForAll(file => MigrationNames.IsSideFolder(file.Parent)))
        {
            migrations.AddRange(folder.Files.Where(file => file.IsSql && folder.IsOpen(file)));
        }

        var depth = migrations.Min(file => file.Depth);
        return depth > 1 || _files.Exists(file => file.Depth < depth) ? null : depth;
    }

    private void SkipSecondSchemas(List<FolderFile> extras)
    {
        var isExtra = extras.ToHashSet();
        var units = new HashSet<string>();
        foreach (var (earlier, later, table) in CreationConflicts.Find(_files.Distinct()))
        {
            if (isExtra.Contains(earlier) && !isExtra.Contains(later))
            {
                units.Add(GetUnit(earlier));
            }
            else if (isExtra.Contains(later) && !isExtra.Contains(earlier) && !_files.Exists(file => file.Outline.MayDropIndirectly(table)))
            {
                units.Add(GetUnit(later));
            }
        }

        Skip(extras, extras.FindAll(file => units.Contains(GetUnit(file))), "a second copy of the schema");
    }

    /// <summary>Skips queries and rows that would run before the migrations have created their tables.</summary>
    private void SkipEarlyUses(List<FolderFile> extras)
    {
        var isExtra = extras.ToHashSet();
        var order = folder.Steps.ConvertAll(step => step.File);
        var missing = order.Where(file => !isExtra.Contains(file)).SelectMany(file => file.Outline.NewTables).ToHashSet();
        var units = new HashSet<string>();
        foreach (var file in order)
        {
            // The body of a routine may name a table that does not exist yet.
            missing.ExceptWith(file.Outline.Created);
            if (isExtra.Contains(file) && file.Outline.Created.Count == 0 && missing.Overlaps(file.Outline.Used))
            {
                units.Add(GetUnit(file));
            }
        }

        Skip(extras, extras.FindAll(file => units.Contains(GetUnit(file))), "would use a table before its creation");
    }

    private void SkipMaintenance(List<FolderFile> extras)
    {
        foreach (var group in extras.GroupBy(file => file.Parent).Select(group => group.ToList()).ToList())
        {
            // A seed may begin by emptying its tables.
            var isSeed = group.Exists(file => file.Outline.Adds);
            var emptying = group.Skip(group.FindLastIndex(file => file.Outline.Adds) + 1)
                .Where(file => !file.RelativePath.Split('/').Any(MigrationNames.IsNumbered))
                .Where(file => isSeed ? CleanupScripts.Wipes(folder, file) : CleanupScripts.LosesData(folder, file)).ToList();
            if (emptying.Count > 0)
            {
                // The other files of such a subfolder are maintenance too, unless they are named as migrations.
                var skipped = group.FindAll(file => emptying.Contains(file) || FlywayFile.Parse(file) is null);
                Skip(extras, skipped, "maintenance that empties the database");
            }
        }
    }

    private void Skip(List<FolderFile> extras, List<FolderFile> skipped, string reason)
    {
        if (skipped.Count == 0)
        {
            return;
        }

        skipped.ForEach(file => folder.Withdraw(file, reason));
        extras.RemoveAll(skipped.ToHashSet().Contains);
        folder.Warnings.Add(
            $"these files are skipped ({reason}): {MigrationNames.Join(skipped)}. To run them, write {folder.Call.With(rules.Tool)}.");
    }

    private void WarnAboutRunning(List<FolderFile> running)
    {
        if (running.Count > 0)
        {
            folder.WarnAboutRunning(
                running,
                $"these files run, although some tools ignore them: {MigrationNames.Join(running)}. To confirm that, write "
                + $"{folder.Call.With(rules.Tool)}. To skip one, append {FolderCall.Without(running[0])}.");
        }
    }
}
