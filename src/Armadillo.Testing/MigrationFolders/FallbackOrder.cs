using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.MigrationFolders.Tools;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Runs files by the numbers in their paths if the recognized tool's order would use a table before its creation.</summary>
internal static class FallbackOrder
{
    public static void Apply(FolderListing folder, ToolRules rules)
    {
        var files = folder.Steps.ConvertAll(step => step.File);
        if (folder.IsToolNamed || rules.Tool is MigrationTool.Numbered or MigrationTool.Liquibase)
        {
            return;
        }

        // Callbacks keep their places.
        var sorted = new Queue<FolderStep>(folder.Steps.Where(step => !FlywayCallbacks.IsCallback(step.File))
            .OrderBy(step => MigrationNames.GetNaturalKey(step.File.Parent), StringComparer.Ordinal)
            .ThenBy(step => GetKey(step.File), StringComparer.Ordinal));
        var steps = folder.Steps.ConvertAll(step => FlywayCallbacks.IsCallback(step.File) ? step : sorted.Dequeue());
        var byNumber = steps.ConvertAll(step => step.File);
        var moved = byNumber.Where((file, index) => file != files[index]).ToList();
        if (moved.Count == 0 || !CreationOrder.IsBetter(byNumber, files))
        {
            return;
        }

        folder.Steps.Clear();
        folder.Steps.AddRange(steps);
        folder.Warnings.Add(
            $"the order of {rules.Name} would use a table before its creation, so these run by the numbers in their paths: "
            + $"{MigrationNames.Join(moved)}. For the order of the tool, write {folder.Call.With(rules.Tool)}.");
    }

    private static string GetKey(FolderFile file) => FlywayFile.Parse(file) switch
    {
        null => MigrationNames.GetNaturalKey(file.Name),
        { Prefix: "R" } => $"W{MigrationNames.GetNaturalKey(file.Name)}",
        var versioned => $"V{versioned.Version}",
    };
}
