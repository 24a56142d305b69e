using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>dbmate runs numbered files in text order, each up section in a transaction unless it turns that off.</summary>
/// <remarks>See db.go and migration.go in https://github.com/amacneil/dbmate/tree/main/pkg/dbmate.</remarks>
internal sealed partial class DbmateRules() : ToolRules(MigrationTool.Dbmate, "dbmate")
{
    public override bool HasSections => true;

    public override bool HasMarkers(string text) => Up().IsMatch(text);

    public override void Select(FolderListing folder) =>
        RunInOrder(folder, RequireMarkers(folder, FindTopFiles(folder, FileName()), "-- migrate:up"));

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
    [
        .. ScriptText.SplitBefore(DownSections.Remove(source.Text, Down(), Up()), Up())
            .Select(section => CreatePart(section, NoTransaction().IsMatch(section))),
    ];

    [GeneratedRegex(@"^[0-9].*\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex(@"^--[ \t]*migrate:up\b", ScriptText.MarkerOptions)]
    private static partial Regex Up();

    [GeneratedRegex(@"^--[ \t]*migrate:down\b", ScriptText.MarkerOptions)]
    private static partial Regex Down();

    [GeneratedRegex(@"^--[ \t]*migrate:up\b.*[ \t]transaction:false\b", ScriptText.MarkerOptions)]
    private static partial Regex NoTransaction();
}
