namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Two files that the server would reject in their order.</summary>
/// <param name="Earlier">The file that creates a table first.</param>
/// <param name="Later">The file that fails, because that table exists.</param>
/// <param name="Table">The table, as <see cref="ScriptOutline"/> names it.</param>
internal sealed record RepeatedTable(FolderFile Earlier, FolderFile Later, string Table);

/// <summary>Follows the tables of a database through scripts, to find those that are created twice.</summary>
internal static class CreationConflicts
{
    public static List<RepeatedTable> Find(IEnumerable<FolderFile> order)
    {
        var conflicts = new List<RepeatedTable>();
        var creators = new Dictionary<string, List<FolderFile>>();
        foreach (var file in order)
        {
            var script = file.Outline;
            if (script.ChangesSchemas)
            {
                creators.Clear();
                continue;
            }

            foreach (var table in script.Dropped)
            {
                creators.Remove(table);
            }

            foreach (var table in script.NewTables.Where(creators.ContainsKey))
            {
                conflicts.AddRange(creators[table].Select(earlier => new RepeatedTable(earlier, file, table)));
                creators.Remove(table);
            }

            foreach (var table in script.RemainingTables)
            {
                creators.TryAdd(table, []);
                creators[table].Add(file);
            }
        }

        return conflicts;
    }
}
