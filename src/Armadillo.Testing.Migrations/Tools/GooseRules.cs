using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>goose runs <c>NUMBER_name.sql</c> by number, and the up section in a transaction unless it has <c>NO TRANSACTION</c>.</summary>
/// <remarks>See migrate.go and internal/sqlparser/parser.go in https://github.com/pressly/goose.</remarks>
internal sealed partial class GooseRules() : ToolRules(MigrationTool.Goose, "goose")
{
    public override bool HasSections => true;

    public override bool HasPlaceholders => true;

    public override bool HasMarkers(string text) => Up().IsMatch(text);

    public override void Select(FolderListing folder)
    {
        foreach (var file in FindTopFiles(folder, GoName()))
        {
            folder.ReportUnsupported(file);
        }

        RunByNumber(folder, RequireMarkers(folder, FindTopFiles(folder, FileName()), "-- +goose Up"));
    }

    public override IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file)
    {
        foreach (var name in GooseVariables.FindNames(RemoveDown(file.Text)))
        {
            if (Environment.GetEnvironmentVariable(name) is { } value)
            {
                yield return new(name, value);
            }
        }
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [CreatePart(GooseVariables.Expand(RemoveDown(source.Text), source), NoTransaction().IsMatch(source.Text))];

    private static string RemoveDown(string text) => DownSections.Remove(text, Down(), Up());

    [GeneratedRegex(@"^[0-9]+_.*\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex(@"^[0-9]+_.*(?<!_test)\.go$", MigrationNames.Options)]
    private static partial Regex GoName();

    [GeneratedRegex(@"^--[ \t]*\+goose[ \t]+up\b", ScriptText.MarkerOptions)]
    private static partial Regex Up();

    [GeneratedRegex(@"^[ \t]*--[ \t]*\+goose[ \t]+down\b", ScriptText.MarkerOptions)]
    private static partial Regex Down();

    [GeneratedRegex(@"^--[ \t]*\+goose[ \t]+no transaction\b", ScriptText.MarkerOptions)]
    private static partial Regex NoTransaction();
}
