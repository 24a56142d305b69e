using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>
/// Selects files by the numbers in their names. A directory without scripts stands for its subfolders. Where the tools that share this
/// layout would disagree, a warning says what was chosen.
/// </summary>
internal sealed partial class NumberedSelection(FolderListing folder, ScriptSettings settings)
{
    public void Select() => Select([.. folder.Files.Where(folder.IsOpen)], depth: 0);

    /// <param name="files">The files of one directory and of its subfolders.</param>
    /// <param name="depth">The depth of that directory.</param>
    private void Select(List<FolderFile> files, int depth)
    {
        var own = files.FindAll(file => file.Depth == depth);
        ReportUnsupported(own, files);
        var scripts = FindScripts(own);
        var nested = files.FindAll(file => file.Depth > depth);
        if (scripts.Count > 0 && !YieldsToSubfolders(scripts, nested, depth))
        {
            RunScripts(scripts);
            return;
        }

        var subfolders = nested.GroupBy(file => file.RelativePath.Split('/')[depth])
            .OrderBy(subfolder => MigrationNames.GetNaturalKey(subfolder.Key), StringComparer.Ordinal).ToList();
        foreach (var subfolder in MixedDates.Sort(folder, subfolders, group => group.Key, group => group))
        {
            if (UndoScripts.IsUndoFolder(subfolder.Key))
            {
                subfolder.ToList().ForEach(file => folder.Skip(file, UndoScripts.Reason));
            }
            else if (!IsAside(subfolder, subfolders, depth))
            {
                Select([.. subfolder], depth + 1);
            }
        }
    }

    /// <summary>Whether a subfolder such as <c>archive</c> has its scripts at a deeper level than the migrations beside it.</summary>
    private static bool IsAside(IGrouping<string, FolderFile> subfolder, List<IGrouping<string, FolderFile>> subfolders, int depth)
    {
        return MigrationNames.IsSideFolder(subfolder.Key) && !MigrationNames.IsNumbered(subfolder.Key)
            && !HasOwnScripts(subfolder) && subfolders.Exists(HasOwnScripts);

        bool HasOwnScripts(IEnumerable<FolderFile> files) => files.Any(file => file.IsSql && file.Depth == depth + 1);
    }

    private void ReportUnsupported(List<FolderFile> own, List<FolderFile> files)
    {
        // db-migrate has a JavaScript file for each migration, which only runs the SQL file of the same name.
        var stems = files.Where(file => file.IsSql).Select(file => SqlEnding().Replace(file.Name, "")).ToHashSet(StringComparer.Ordinal);
        foreach (var file in own.Where(file => MigrationNames.IsNumbered(file.Name) && MigrationNames.IsUnsupportedScript(file.Name)))
        {
            if (stems.Contains(Path.GetFileNameWithoutExtension(file.Name)))
            {
                folder.Skip(file, "the SQL file of the same name runs");
            }
            else
            {
                folder.ReportUnsupported(file);
            }
        }
    }

    /// <summary>Returns the scripts of one directory that create something, in order.</summary>
    private List<FolderFile> FindScripts(List<FolderFile> files)
    {
        var scripts = new List<FolderFile>();
        foreach (var file in files.Where(file => file.IsSql || file.IsCompressedSql))
        {
            if (UndoScripts.IsUndo(folder, file))
            {
                folder.Skip(file, UndoScripts.Reason);
            }
            else if (file.IsCompressedSql && folder.Find(file.RelativePath[..^".gz".Length]) is not null)
            {
                folder.Skip(file, "the uncompressed file of the same name runs");
            }
            else
            {
                scripts.Add(file);
            }
        }

        return [.. scripts.OrderBy(file => MigrationNames.GetNaturalKey(file.Name), StringComparer.Ordinal)];
    }

    /// <summary>Decides between the scripts of a directory and the migrations that its subfolders seem to hold.</summary>
    private bool YieldsToSubfolders(List<FolderFile> scripts, List<FolderFile> nested, int depth)
    {
        if (nested.Count == 0)
        {
            return false;
        }

        var included = scripts.SelectMany(script => Include().Matches(script.Text))
            .Select(match => Path.GetFileName(match.Groups["path"].Value)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var includedFiles = nested.FindAll(file => included.Contains(file.Name));
        includedFiles.ForEach(file => folder.Skip(file, "another script includes it"));
        var numbers = scripts.Where(file => MigrationNames.IsNumbered(file.Name)).Select(file => MigrationNames.GetNumber(file.Name))
            .ToHashSet();
        var rival = nested.Find(file => file.IsSql && includedFiles.Count == 0 && ContinuesNumbers(file, numbers, depth));
        if (rival is null)
        {
            return false;
        }

        if (folder.IsToolNamed)
        {
            return numbers.Count == 0;
        }

        // A backup or a loose script without tables must not hide the subfolders that create the schema.
        var isFolderPerMigration = MigrationNames.IsNumbered(rival.RelativePath.Split('/')[depth]);
        var tables = nested.Where(file => file.IsSql).SelectMany(file => file.Outline.CreatedTables).ToHashSet();
        var plainScripts = scripts.FindAll(file => file.IsSql);

        // A seed beside migrations/ may be read by a call of its own, after another call has read that subfolder.
        var isLoose = tables.Count > 0 && !plainScripts.Exists(file => TableCreation().IsMatch(file.Text))
            && (isFolderPerMigration || !plainScripts.Exists(file => tables.Any(file.Outline.Mentions)));
        var yields = plainScripts.Count == 0 || (numbers.Count == 0 && isLoose);
        var preparations = plainScripts.FindAll(file => yields && file.Outline.Prepares);
        folder.StrayCandidates.AddRange(preparations);
        var skipped = yields ? [.. scripts.Except(preparations)] : nested.FindAll(file => file.IsSql);
        skipped.ForEach(file => folder.Skip(file, yields ? "beside the subfolders that run" : "below the scripts that run"));
        if (skipped.Count > 0)
        {
            WarnAboutSubfolders(skipped, hasNumberedScripts: numbers.Count > 0);
        }

        return yields;
    }

    private void WarnAboutSubfolders(List<FolderFile> skipped, bool hasNumberedScripts)
    {
        var choices = hasNumberedScripts
            ? $"For only the files beside the subfolders, write {folder.Call.With(MigrationTool.Numbered)}."
            : $"For only the subfolders, write {folder.Call.With(MigrationTool.Numbered)}. "
                + $"For only the files beside them, in text order, write {folder.Call.With(MigrationTool.ImageEntryPoint)}.";
        folder.Warnings.Add(
            $"there are scripts both beside the subfolders and in them, and these are skipped: {MigrationNames.Join(skipped)}. {choices} "
            + $"For all, in the text order of their paths, write {folder.Call.With(MigrationTool.DbUpWithSubfolders)}.");
    }

    /// <summary>Whether a file in a subfolder is numbered like a further migration, and not like a copy or a helper.</summary>
    private bool ContinuesNumbers(FolderFile file, HashSet<System.Numerics.BigInteger> numbers, int depth)
    {
        var path = file.RelativePath.Split('/')[depth..];
        if (MigrationNames.IsSideFolder(path[0]) && !MigrationNames.IsNumbered(path[0]))
        {
            return false;
        }

        var numbered = Array.Find(path, MigrationNames.IsNumbered);
        var isNew = numbered is not null && (numbered == path[0] || !numbers.Contains(MigrationNames.GetNumber(numbered)));
        return isNew && !UndoScripts.IsUndo(folder, file);
    }

    private void RunScripts(List<FolderFile> scripts)
    {
        var numbered = scripts.FindAll(file => MigrationNames.IsNumbered(file.Name));
        numbered = MixedDates.Sort(folder, numbered, file => file.Name, file => [file]);
        var versions = numbered.Where(file => !UndoScripts.MayUndo(file))
            .Select(file => MigrationNames.GetVersion(file.Name)).ToHashSet(StringComparer.Ordinal);
        foreach (var file in numbered.Count > 0 ? numbered : scripts)
        {
            if (!UndoScripts.MayUndo(file) || !versions.Contains(MigrationNames.GetVersion(file.Name)))
            {
                folder.Run(file, settings);
            }
            else if (folder.IsToolNamed)
            {
                folder.Skip(file, UndoScripts.Reason);
            }
            else if (UndoScripts.UndoesItsVersion(folder, file))
            {
                folder.Skip(file, UndoScripts.Reason);
                folder.Warnings.Add(
                    $"{file} is skipped, because it seems to undo the migration with the same number. To confirm that, write "
                    + $"{folder.Call.With(MigrationTool.Numbered)}. To run it, give it a number of its own.");
            }
            else
            {
                folder.Run(file, settings);
                folder.Warnings.Add(
                    $"{file} runs, but may undo the migration with the same number. To skip it, write "
                    + $"{folder.Call.With(MigrationTool.Numbered)}. Otherwise, give it a number of its own.");
            }
        }

        foreach (var file in scripts.Where(file => folder.IsOpen(file) && file.IsCompressedSql && !folder.IsToolNamed))
        {
            folder.Skip(file, "may be a backup");
            folder.Warnings.Add(
                $"{file} is skipped, because it has no number and may be a backup. To confirm that, write "
                + $"{folder.Call.With(MigrationTool.Numbered)}. To run it, write {folder.Call.With(MigrationTool.ImageEntryPoint)}.");
        }

        folder.StrayCandidates.AddRange(scripts.Where(folder.IsOpen));
    }

    /// <summary>Unlike the outline, this sees into the blocks of an idempotent script.</summary>
    [GeneratedRegex(@"\bCREATE(?<!--.*)\s+(UNLOGGED\s+|OR\s+REPLACE\s+)?TABLE\b", MigrationNames.Options)]
    private static partial Regex TableCreation();

    [GeneratedRegex(@"([._-]up)?\.sql$", MigrationNames.Options)]
    private static partial Regex SqlEnding();

    [GeneratedRegex(@"^[ \t]*(\\(ir?|include|include_relative|\.)|source)[ \t]+'?(?<path>[^'\r\n;]*[^'\s;])", ScriptText.MarkerOptions)]
    private static partial Regex Include();
}
