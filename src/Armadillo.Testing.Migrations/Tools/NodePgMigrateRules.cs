using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>node-pg-migrate runs files by number. If a file has <c>-- Up Migration</c>, only that section runs.</summary>
/// <remarks>See https://github.com/salsita/node-pg-migrate/blob/main/src/sqlMigration.ts.</remarks>
internal sealed partial class NodePgMigrateRules() : ToolRules(MigrationTool.NodePgMigrate, "node-pg-migrate")
{
    public override bool HasSections => true;

    public override void Select(FolderListing folder)
    {
        foreach (var file in folder.TopFiles.Where(file => MigrationNames.IsUnsupportedScript(file.Name)))
        {
            folder.ReportUnsupported(file);
        }

        RunInOrder(folder, folder.TopScripts.OrderBy(file => MigrationNames.GetNaturalKey(file.Name), StringComparer.Ordinal));
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        var text = source.Text;
        if (Up().Match(text) is { Success: true } up)
        {
            text = ScriptText.Blank(text[..up.Index]) + DownSections.Remove(text[up.Index..], Down());
        }

        return [CreatePart(text, disablesTransaction: false)];
    }

    [GeneratedRegex(@"^[ \t]*--[ \t-]*up[ \t]+migration", ScriptText.MarkerOptions)]
    private static partial Regex Up();

    [GeneratedRegex(@"^[ \t]*--[ \t-]*down[ \t]+migration", ScriptText.MarkerOptions)]
    private static partial Regex Down();
}
