using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>sql-migrate runs numbered files by number, and then the others. Only the up section runs.</summary>
/// <remarks>See migrate.go and sqlparse/sqlparse.go in https://github.com/rubenv/sql-migrate.</remarks>
internal sealed partial class SqlMigrateRules() : ToolRules(MigrationTool.SqlMigrate, "sql-migrate")
{
    public override bool HasSections => true;

    public override bool HasMarkers(string text) => Up().IsMatch(text);

    public override void Select(FolderListing folder)
    {
        var scripts = RequireMarkers(folder, folder.TopScripts, "-- +migrate Up").ToLookup(file => char.IsAsciiDigit(file.Name[0]));
        RunInOrder(folder, scripts[true].OrderBy(file => MigrationNames.GetNumber(file.Name)).Concat(scripts[false]));
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [CreatePart(DownSections.Remove(source.Text, Down(), Up()), NoTransaction().IsMatch(source.Text))];

    [GeneratedRegex(@"^--[ \t]*\+migrate[ \t]+up\b", ScriptText.MarkerOptions)]
    private static partial Regex Up();

    [GeneratedRegex(@"^--[ \t]*\+migrate[ \t]+down\b", ScriptText.MarkerOptions)]
    private static partial Regex Down();

    [GeneratedRegex(@"^--[ \t]*\+migrate[ \t]+up[ \t]+notransaction\b", ScriptText.MarkerOptions)]
    private static partial Regex NoTransaction();
}
