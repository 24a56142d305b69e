using System.Text.RegularExpressions;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Recognizes the files that undo a migration, where no tool says how they are named.</summary>
internal static partial class UndoScripts
{
    public const string Reason = "undoes a migration";

    private const string Word = "(?<word>down|undo|rollback|revert)";

    /// <summary>Whether a name leaves no doubt, or is that of another file with a word such as "rollback" added.</summary>
    public static bool IsUndo(FolderListing folder, FolderFile file)
    {
        if (UndoName().IsMatch(file.Name))
        {
            return true;
        }

        // A name may just contain the word, as add_drill_down.sql does, unless the file that it undoes is there too.
        var prefix = file.Depth == 0 ? "" : $"{file.Parent}/";
        string[] endings = [".sql", "_up.sql", "-up.sql", ".up.sql", "_do.sql", "-do.sql", ".do.sql"];
        return AddedWord().Matches(file.Name).Any(word =>
        {
            var stem = file.Name.Remove(word.Index, word.Length)[..^".sql".Length];
            var isSuffix = word.Index == stem.Length;
            var hasPlainPartner = (isSuffix || MigrationNames.IsNumbered(stem)) && endings.Any(end => Exists(stem + end));
            return hasPlainPartner || (MigrationNames.IsNumbered(stem) && Exists(ReplaceWithUp(file.Name, word.Groups["word"])));
        }) && !CreatesTableOfItsName(file);

        bool Exists(string name) => folder.Find(prefix + name) is not null;

        static string ReplaceWithUp(string name, Group word) => name.Remove(word.Index, word.Length).Insert(word.Index, "up");
    }

    /// <summary>Whether a name has "rollback", "revert" or "undo" as a word, or ends with "down" while the file drops something.</summary>
    public static bool MayUndo(FolderFile file) =>
        UndoWord().IsMatch(file.Name) || (DownEnding().IsMatch(file.Name) && Drop().IsMatch(file.Text));

    public static bool IsUndoFolder(string name) => UndoFolder().IsMatch(name);

    /// <summary>Whether a file such as <c>undo_log.sql</c> is named after its table.</summary>
    private static bool CreatesTableOfItsName(FolderFile file) => NewTable().Matches(file.Text)
        .Select(match => match.Groups["name"].Value)
        .Any(table => UndoWord().IsMatch($"{table}.") && file.Name.Contains(table, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex(
        @"^U[0-9]+([._][0-9]+)*__|(^|\.)" + Word + @"\.sql$|^[0-9]+[_-](down|undo)\.sql$|^[0-9]+\.undo\.", MigrationNames.Options)]
    private static partial Regex UndoName();

    [GeneratedRegex("^" + Word + "[._-]+|[._-]+" + Word + @"(?=[._-])(?=.*\.sql$)", MigrationNames.Options)]
    private static partial Regex AddedWord();

    [GeneratedRegex("(^|[^a-z])(undo|rollback|revert)[^a-z]", MigrationNames.Options)]
    private static partial Regex UndoWord();

    [GeneratedRegex(@"[_-]down\.sql$", MigrationNames.Options)]
    private static partial Regex DownEnding();

    [GeneratedRegex(@"\b(DROP|DELETE\s+FROM|TRUNCATE)\b", MigrationNames.Options)]
    private static partial Regex Drop();

    [GeneratedRegex("^_?" + Word + "s?$", MigrationNames.Options)]
    private static partial Regex UndoFolder();

    [GeneratedRegex(@"\bCREATE\s+TABLE\s+(IF\s+NOT\s+EXISTS\s+)?([^\s.(]+\.)?[`""]?(?<name>\w+)", MigrationNames.Options)]
    private static partial Regex NewTable();
}
