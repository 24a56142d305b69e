namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Compares two orders of the same scripts by what they use before its creation.</summary>
internal static class CreationOrder
{
    /// <summary>Whether an order fixes an early use of a table or view in the other, and adds none.</summary>
    public static bool IsBetter(List<FolderFile> order, List<FolderFile> other) =>
        FindEarlyTables(order).ToHashSet().IsProperSubsetOf(FindEarlyTables(other));

    /// <summary>Also compares the use of columns, which is weaker evidence because many tables have the same column names.</summary>
    public static bool IsBetterWithColumns(List<FolderFile> order, List<FolderFile> other) =>
        FindEarlyTables(order).Concat(FindEarlyColumns(order)).ToHashSet()
            .IsProperSubsetOf(FindEarlyTables(other).Concat(FindEarlyColumns(other)));

    private static IEnumerable<string> FindEarlyTables(List<FolderFile> order)
    {
        var pending = order.SelectMany(file => file.Outline.Created).ToHashSet();
        foreach (var file in order)
        {
            pending.ExceptWith(file.Outline.Created);
            foreach (var table in file.Outline.Used.Where(pending.Contains))
            {
                yield return table;
            }
        }
    }

    private static IEnumerable<string> FindEarlyColumns(List<FolderFile> order) => order.SelectMany((file, index) =>
        file.Outline.AddedColumns.Where(column => order.Take(index).Any(earlier => UsesColumn(earlier.Outline, column, file.Outline))));

    private static bool UsesColumn(ScriptOutline script, string column, ScriptOutline creator) =>
        script.Used.Overlaps(creator.Used) && script.Mentions(column) && !script.AddedColumns.Contains(column);
}
