using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>golang-migrate runs <c>NUMBER_title.up.EXTENSION</c> by number. A file is one query, and so one transaction.</summary>
/// <remarks>See https://github.com/golang-migrate/migrate/blob/master/source/parse.go.</remarks>
internal sealed partial class GolangMigrateRules() : ToolRules(MigrationTool.GolangMigrate, "golang-migrate")
{
    public override FolderFile? FindEvidence(FolderListing folder) => FindTopFiles(folder, UpName()).FirstOrDefault();

    public override void Select(FolderListing folder)
    {
        SkipUndoFiles(folder, DownName());
        RunByNumber(folder, FindTopFiles(folder, UpName()));
    }

    /// <summary>The reversible migrations of sqlx have the same names.</summary>
    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [CreatePart(source.Text, !source.Settings.IsToolNamed && SqlxRules.DisablesTransaction(source.Text))];

    [GeneratedRegex(@"^[0-9]+_.*\.up\.(p|pg|my)?sql$", MigrationNames.Options)]
    private static partial Regex UpName();

    [GeneratedRegex(@"^[0-9]+_.*\.down\.(p|pg|my)?sql$", MigrationNames.Options)]
    private static partial Regex DownName();
}
