using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>
/// Selects files by the numbers in their names. A directory without scripts stands for its subfolders. Where the tools that share this
/// layout would disagree, the folder is refused until the user names one.
/// </summary>
internal sealed partial class NumberedSelection(FolderListing folder, ScriptSettings settings)
{
    public void Select() => Select([.. folder.Files.Where(folder.IsOpen)], depth: 0);

    /// <param name="files">The files of one directory and of its subfolders.</param>
    /// <param name="depth">The depth of that directory.</param>
    private void Select(List<FolderFile> files, int depth)
    {
        var own = files.FindAll(file => file.Depth == depth);
        RefuseUnsupported(own, files);
        var scripts = FindScripts(own);
        var nested = files.FindAll(file => file.Depth > depth);
        if (scripts.Count > 0 && !YieldsToSubfolders(scripts, nested, depth))
        {
            RunScripts(scripts);
            return;
        }

        var subfolders = nested.GroupBy(file => file.RelativePath.Split('/')[depth])
            .OrderBy(subfolder => MigrationNames.GetNaturalKey(subfolder.Key), StringComparer.Ordinal).ToList();
        RefuseMixedDates([.. subfolders.Where(subfolder => subfolder.Any(file => file.IsSql)).Select(subfolder => subfolder.Key)]);
        foreach (var subfolder in subfolders)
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

    private void RefuseUnsupported(List<FolderFile> own, List<FolderFile> files)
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
                folder.RefuseUnsupported(file);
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

        var winner = numbers.Count == 0 ? "the subfolders" : "the files beside the subfolders";
        var otherChoice = numbers.Count == 0
            ? $"For only the files beside them, in text order, write {folder.Call.With(MigrationTool.ImageEntryPoint)}. "
            : "";
        folder.Problems.Add(
            $"There are scripts both beside the subfolders ({string.Join(", ", scripts.Take(5))}) and in them, such as {rival}. "
            + $"Tools disagree on which of them run. For only {winner}, write {folder.Call.With(MigrationTool.Numbered)}. "
            + $"{otherChoice}For all, in the text order of their paths, write {folder.Call.With(MigrationTool.DbUpWithSubfolders)}.");
        return false;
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
        RefuseMixedDates(numbered.ConvertAll(file => file.Name));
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
            else
            {
                folder.Refuse(
                    file,
                    $"{file} has the number of another migration, and may undo it. To skip it, write "
                    + $"{folder.Call.With(MigrationTool.Numbered)}. To run it, give it a number of its own.");
            }
        }

        foreach (var file in scripts.Where(file => folder.IsOpen(file) && file.IsCompressedSql && !folder.IsToolNamed))
        {
            folder.Refuse(
                file,
                $"{file} has no number, so it may be a backup or an init script. To skip it, write "
                + $"{folder.Call.With(MigrationTool.Numbered)}. To run it, write {folder.Call.With(MigrationTool.ImageEntryPoint)}.");
        }

        folder.StrayCandidates.AddRange(scripts.Where(folder.IsOpen));
    }

    /// <summary>As a number, 20250630 comes before 20250105120000. As text, and in time, it comes after it.</summary>
    /// <param name="names">Names in the order of their numbers.</param>
    private void RefuseMixedDates(List<string> names)
    {
        if (folder.IsToolNamed)
        {
            return;
        }

        var dated = names.FindAll(Date().IsMatch);
        var conflicts = dated.Zip(dated.Skip(1))
            .Where(pair => string.CompareOrdinal(GetDateAsText(pair.First), GetDateAsText(pair.Second)) > 0)
            .Select(pair => $"{pair.First} comes before {pair.Second}").ToList();
        if (conflicts.Count > 0)
        {
            folder.Problems.Add(
                $"By number, {string.Join(", and ", conflicts)}. As text, it comes after it, and tools disagree on the order. "
                + $"For text order, write {folder.Call.With(MigrationTool.Supabase)}, or name your tool. "
                + $"For numeric order, write {folder.Call.With(MigrationTool.Numbered)}.");
        }
    }

    private static string GetDateAsText(string name) => Date().Match(name).Value.Replace("-", "", StringComparison.Ordinal) + "_";

    [GeneratedRegex("^(19|20)[0-9]{2}((0[1-9]|1[0-2])[0-3][0-9]+|-[01][0-9]-[0-3][0-9])", RegexOptions.ExplicitCapture)]
    private static partial Regex Date();

    [GeneratedRegex(@"([._-]up)?\.sql$", MigrationNames.Options)]
    private static partial Regex SqlEnding();

    [GeneratedRegex(@"^[ \t]*(\\(ir?|include|include_relative|\.)|source)[ \t]+'?(?<path>[^'\r\n;]*[^'\s;])", ScriptText.MarkerOptions)]
    private static partial Regex Include();
}
