using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Orders dates of different lengths. As a number, 20250630 comes before 20250105120000. In time, it comes after it.</summary>
internal static partial class MixedDates
{
    /// <summary>Returns files or subfolders in the order of time, unless their statements need the order of numbers.</summary>
    public static List<T> Sort<T>(
        FolderListing folder, List<T> byNumber, Func<T, string> getName, Func<T, IEnumerable<FolderFile>> getFiles)
    {
        var dated = byNumber.FindAll(IsDated);
        var conflicts = dated.Zip(dated.Skip(1))
            .Where(pair => string.CompareOrdinal($"{GetDate(pair.First)}_", $"{GetDate(pair.Second)}_") > 0)
            .Select(pair => $"{getName(pair.First)} and {getName(pair.Second)}").ToList();
        if (folder.IsToolNamed || conflicts.Count == 0)
        {
            return byNumber;
        }

        var sorted = new Queue<T>(dated.OrderBy(GetDate, StringComparer.Ordinal));
        var byDate = byNumber.ConvertAll(item => IsDated(item) ? sorted.Dequeue() : item);
        var needsNumbers = CreationOrder.IsBetterWithColumns([.. byNumber.SelectMany(GetScripts)], [.. byDate.SelectMany(GetScripts)]);
        var forDates = SupabaseRules.RunsAll([.. byNumber.SelectMany(GetScripts)])
            ? $"For text order, write {folder.Call.With(MigrationTool.Supabase)}, or name your tool."
            : "For the order of time, give the dates the same length, or name your tool.";
        folder.Warnings.Add(
            $"tools disagree on the order of {MigrationNames.Join(conflicts)}. They run by {(needsNumbers ? "number" : "date")}. "
            + $"{forDates} For numeric order, write {folder.Call.With(MigrationTool.Numbered)}.");
        return needsNumbers ? byNumber : byDate;

        bool IsDated(T item) => Date().IsMatch(getName(item)) && GetScripts(item).Any();

        string GetDate(T item) => Date().Match(getName(item)).Value.Replace("-", "", StringComparison.Ordinal);

        IEnumerable<FolderFile> GetScripts(T item) =>
            getFiles(item).Where(file => (file.IsSql || file.IsCompressedSql) && !UndoScripts.IsUndo(folder, file));
    }

    [GeneratedRegex("^(19|20)[0-9]{2}((0[1-9]|1[0-2])[0-3][0-9]+|-[01][0-9]-[0-3][0-9])", RegexOptions.ExplicitCapture)]
    private static partial Regex Date();
}
