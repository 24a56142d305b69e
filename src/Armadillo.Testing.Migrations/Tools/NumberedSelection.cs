using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>
/// Selects files by the numbers in their names. A directory without scripts stands for its subfolders. Where the tools that share this
/// layout would disagree, the files are in doubt.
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
        var withScripts = subfolders.Where(subfolder => subfolder.Any(IsMigration));
        DoubtMixedDates(withScripts, subfolder => subfolder.Key, subfolder => subfolder.Where(IsMigration));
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
        foreach (var file in files.Where(file => file.IsAnySql))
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

        const string Reason = "there are scripts both beside the subfolders and in them";
        var isYielding = numbers.Count == 0;
        folder.Doubt(isYielding ? scripts : [], Reason);
        folder.Doubt(nested.Where(file => file == rival || (IsMigration(file) && !MigrationNames.IsSideFolder(file.Parent))), Reason);
        return isYielding;
    }

    private bool IsMigration(FolderFile file) => file.IsAnySql && !UndoScripts.IsUndo(folder, file);

    /// <summary>Finds dates of different lengths. As a number, 20250630 comes before 20250105120000. As text, it comes after it.</summary>
    private void DoubtMixedDates<T>(IEnumerable<T> byNumber, Func<T, string> getName, Func<T, IEnumerable<FolderFile>> getFiles)
        where T : class
    {
        var dated = byNumber.Where(item => Date().IsMatch(getName(item))).ToList();
        var byText = dated.OrderBy(GetDate, StringComparer.Ordinal).ToList();
        folder.Doubt(
            dated.Where((item, index) => item != byText[index]).SelectMany(getFiles),
            "dates of different lengths, on whose order tools disagree");

        string GetDate(T item) => $"{Date().Match(getName(item)).Value.Replace("-", "", StringComparison.Ordinal)}_";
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
        DoubtMixedDates(numbered, file => file.Name, file => [file]);
        var versions = numbered.Where(file => !UndoScripts.MayUndo(file))
            .Select(file => MigrationNames.GetVersion(file.Name)).ToHashSet(StringComparer.Ordinal);
        foreach (var file in numbered.Count > 0 ? numbered : scripts)
        {
            if (!UndoScripts.MayUndo(file) || !versions.Contains(MigrationNames.GetVersion(file.Name)))
            {
                folder.Run(file, settings);
            }
            else
            {
                folder.SkipInDoubt(file, "may undo the migration with the same number");
            }
        }

        folder.Doubt(scripts.Where(folder.IsOpen), "not among the numbered files");
    }

    [GeneratedRegex("^(19|20)[0-9]{2}((0[1-9]|1[0-2])[0-3][0-9]+|-[01][0-9]-[0-3][0-9])", RegexOptions.ExplicitCapture)]
    private static partial Regex Date();

    [GeneratedRegex(@"([._-]up)?\.sql$", MigrationNames.Options)]
    private static partial Regex SqlEnding();

    [GeneratedRegex(@"^[ \t]*(\\(ir?|include|include_relative|\.)|source)[ \t]+'?(?<path>[^'\r\n;]*[^'\s;])", ScriptText.MarkerOptions)]
    private static partial Regex Include();
}
