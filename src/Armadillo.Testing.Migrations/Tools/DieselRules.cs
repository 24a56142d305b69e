using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Diesel runs <c>up.sql</c> of each subfolder. The version is the text before the first '_', without dashes.</summary>
/// <remarks>See https://github.com/diesel-rs/diesel/blob/master/diesel_migrations/migrations_internals/src/lib.rs.</remarks>
internal sealed partial class DieselRules() : ToolRules(MigrationTool.Diesel, "Diesel")
{
    public override FolderFile? FindEvidence(FolderListing folder)
    {
        var scripts = FindScripts(folder).ToList();
        return AreMigrationFolders(folder, scripts) ? scripts.Find(file => char.IsAsciiDigit(file.Parent[0])) : null;
    }

    public override void Select(FolderListing folder)
    {
        var scripts = FindScripts(folder).OrderBy(GetVersion, StringComparer.Ordinal)
            .ThenBy(file => MigrationNames.GetNaturalKey(file.Parent), StringComparer.Ordinal);
        foreach (var script in scripts)
        {
            var metadata = folder.Find($"{script.Parent}/metadata.toml");
            if (metadata is not null)
            {
                folder.Skip(metadata, "settings of a migration");
            }

            // In a metadata file, the default of run_in_transaction is false.
            folder.Run(script, Defaults with { DisablesTransaction = metadata is not null && !InTransaction().IsMatch(metadata.Text) });
        }
    }

    private static IEnumerable<FolderFile> FindScripts(FolderListing folder) =>
        folder.Files.Where(file => file.Depth == 1 && file.Name.Equals("up.sql", StringComparison.OrdinalIgnoreCase));

    private static string GetVersion(FolderFile file) => file.Parent.Split('_')[0].Replace("-", "", StringComparison.Ordinal);

    [GeneratedRegex(@"^[ \t]*run_in_transaction[ \t]*=[ \t]*true", ScriptText.MarkerOptions)]
    private static partial Regex InTransaction();
}
