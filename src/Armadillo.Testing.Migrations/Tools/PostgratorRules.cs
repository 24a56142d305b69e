using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Postgrator runs <c>NUMBER.do.name.sql</c> by number. It sends a file as one query, which is one transaction.</summary>
/// <remarks>See https://github.com/rickbergfalk/postgrator/blob/master/postgrator.js.</remarks>
internal sealed partial class PostgratorRules() : ToolRules(MigrationTool.Postgrator, "Postgrator")
{
    public override FolderFile? FindEvidence(FolderListing folder) => FindTopFiles(folder, DoName()).FirstOrDefault();

    public override bool IsProven(FolderListing folder) => FindEvidence(folder) is not null;

    public override void Select(FolderListing folder)
    {
        SkipUndoFiles(folder, UndoName());
        foreach (var file in FindTopFiles(folder, DoName()).Where(file => !file.IsSql))
        {
            folder.ReportUnsupported(file);
        }

        RunByNumber(folder, FindTopFiles(folder, DoName()));
    }

    [GeneratedRegex(@"^[0-9]+\.do(\..*)?\.(sql|[cm]?js)$", MigrationNames.Options)]
    private static partial Regex DoName();

    [GeneratedRegex(@"^[0-9]+\.undo\.", MigrationNames.Options)]
    private static partial Regex UndoName();
}
