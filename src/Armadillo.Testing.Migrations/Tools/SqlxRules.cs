using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>sqlx runs <c>NUMBER_title.sql</c> by number, each in a transaction unless it begins with <c>-- no-transaction</c>.</summary>
/// <remarks>See https://github.com/launchbadge/sqlx/blob/main/sqlx-core/src/migrate/source.rs.</remarks>
internal sealed partial class SqlxRules() : ToolRules(MigrationTool.Sqlx, "sqlx")
{
    public static bool DisablesTransaction(string text) => text.StartsWith("-- no-transaction", StringComparison.Ordinal);

    public override void Select(FolderListing folder)
    {
        SkipUndoFiles(folder, DownName());
        RunByNumber(folder, FindTopFiles(folder, FileName()));
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) => [CreatePart(source.Text, DisablesTransaction(source.Text))];

    [GeneratedRegex(@"^[0-9]+_.*\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex(@"\.down\.sql$", MigrationNames.Options)]
    private static partial Regex DownName();
}
