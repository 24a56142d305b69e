using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>The official images run the <c>.sql</c>, <c>.sql.gz</c> and <c>.sh</c> files of their folder in text order.</summary>
/// <remarks>See docker_process_init_files in https://github.com/docker-library/postgres/blob/master/docker-entrypoint.sh.</remarks>
internal sealed partial class ImageEntryPointRules() : ToolRules(MigrationTool.ImageEntryPoint, "the images' entry point")
{
    public override FolderFile? FindEvidence(FolderListing folder) =>
        folder.Directory.Name == "docker-entrypoint-initdb.d" ? folder.TopScripts.FirstOrDefault() : null;

    public override bool IsProven(FolderListing folder) => FindEvidence(folder) is not null;

    public override void Select(FolderListing folder)
    {
        foreach (var file in FindTopFiles(folder, UnsupportedName()))
        {
            folder.ReportUnsupported(file);
        }

        var scripts = folder.TopFiles.Where(file => file.IsAnySql);
        RunInOrder(folder, scripts.Where(file => folder.IsToolNamed || !UndoScripts.IsUndo(folder, file)));
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) => [new(source.Text, ScriptTransaction.None)];

    [GeneratedRegex(@"\.(sh|sql\.(xz|zst|bz2))$", MigrationNames.Options)]
    private static partial Regex UnsupportedName();
}
