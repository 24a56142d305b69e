using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>How one tool reads a folder: which files, in which order, which part of each, and in a transaction or not.</summary>
/// <param name="tool">The tool.</param>
/// <param name="name">Its name in messages.</param>
internal abstract class ToolRules(MigrationTool tool, string name)
{
    public MigrationTool Tool => tool;

    public string Name => name;

    /// <summary>Whether the tool defines which part of a file runs.</summary>
    public virtual bool HasSections => false;

    /// <summary>Whether the names of placeholders are compared without regard to case.</summary>
    public virtual bool IgnoresPlaceholderCase => false;

    /// <summary>Whether the user can give values for placeholders.</summary>
    public virtual bool HasPlaceholders => false;

    protected ScriptSettings Defaults { get; } = new(tool);

    /// <summary>Whether a file has a line that only this tool understands.</summary>
    public virtual bool HasMarkers(string text) => false;

    /// <summary>Returns a file which shows that the folder was written for this tool; null when there is none.</summary>
    public virtual FolderFile? FindEvidence(FolderListing folder) =>
        folder.TopScripts.FirstOrDefault(file => HasSections && MigrationNames.IsNumbered(file.Name) && HasMarkers(file.Text));

    /// <summary>Whether a recognized folder has something that only this tool understands.</summary>
    public virtual bool IsProven(FolderListing folder) => HasSections && folder.TopScripts.Any(file => HasMarkers(file.Text));

    /// <summary>Runs, skips or refuses the files that mean something to the tool, and leaves the others open.</summary>
    public abstract void Select(FolderListing folder);

    /// <summary>Returns the values that the tool itself gives to the placeholders of a file. The user's values win.</summary>
    public virtual IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file) => [];

    /// <summary>Refuses a selected file that has something which only the tool itself can do.</summary>
    public virtual void Check(FolderListing folder, FolderFile file)
    {
    }

    /// <summary>Returns what runs of a file. By default, that is all of it, in a transaction.</summary>
    /// <exception cref="InvalidDataException">The file cannot run. The message begins with the line.</exception>
    public virtual IReadOnlyList<ScriptPart> Read(ScriptSource source) => [CreatePart(source.Text, source.Settings.DisablesTransaction)];

    protected static ScriptPart CreatePart(string text, bool disablesTransaction) =>
        new(text, disablesTransaction ? ScriptTransaction.None : ScriptTransaction.ByTool);

    protected static IEnumerable<FolderFile> FindTopFiles(FolderListing folder, Regex name) =>
        folder.TopFiles.Where(file => folder.IsOpen(file) && name.IsMatch(file.Name));

    /// <summary>Whether subfolders look like those of a tool that sorts them as text, and not like extras of numbered files.</summary>
    protected static bool AreMigrationFolders(FolderListing folder, List<FolderFile> scripts) =>
        !MigrationNames.CountWithoutPadding(scripts.Select(file => file.Parent))
        && folder.TopScripts.Count(file => MigrationNames.IsNumbered(file.Name)) <= scripts.Count;

    protected static void SkipUndoFiles(FolderListing folder, Regex name)
    {
        foreach (var file in FindTopFiles(folder, name))
        {
            folder.Skip(file, UndoScripts.Reason);
        }
    }

    /// <summary>Returns the files with the tool's markers, for a tool that needs them in each file.</summary>
    protected IEnumerable<FolderFile> RequireMarkers(FolderListing folder, IEnumerable<FolderFile> files, string marker)
    {
        foreach (var file in files)
        {
            if (!folder.IsToolNamed && file.Name.EndsWith(".down.sql", StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            // An empty or unreadable file is reported when it runs.
            if (HasMarkers(file.Text) || file.Text.Length == 0)
            {
                yield return file;
            }
            else if (folder.IsToolNamed)
            {
                folder.Refuse(file, $"{file} has no line '{marker}', which {Name} requires.");
            }
        }
    }

    protected void RunInOrder(FolderListing folder, IEnumerable<FolderFile> files)
    {
        foreach (var file in files.ToList())
        {
            folder.Run(file, Defaults);
        }
    }

    /// <summary>Runs files by the numbers with which their names begin. The tool allows each number once.</summary>
    protected void RunByNumber(FolderListing folder, IEnumerable<FolderFile> files)
    {
        foreach (var version in files.GroupBy(file => MigrationNames.GetNumber(file.Name)).OrderBy(version => version.Key))
        {
            if (version.Skip(1).Any())
            {
                folder.ReportViolation([.. version], $"the same version, which {Name} does not allow");
            }

            RunInOrder(folder, version.OrderBy(file => MigrationNames.GetNaturalKey(file.Name), StringComparer.Ordinal));
        }
    }
}
