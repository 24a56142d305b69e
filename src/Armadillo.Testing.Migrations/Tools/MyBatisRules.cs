using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>MyBatis Migrations runs numbered files in text order, up to <c>-- //@UNDO</c>.</summary>
/// <remarks>See FileMigrationLoader, MigrationReader and VariableReplacer in https://github.com/mybatis/migrations.</remarks>
internal sealed partial class MyBatisRules() : ToolRules(MigrationTool.MyBatis, "MyBatis Migrations")
{
    public override bool HasSections => true;

    public override bool HasPlaceholders => true;

    public override bool HasMarkers(string text) => Undo().IsMatch(text);

    public override void Select(FolderListing folder)
    {
        if (folder.Find("bootstrap.sql") is { } bootstrap && ScriptText.FindCode(bootstrap.Text) < bootstrap.Text.Length)
        {
            folder.SkipInDoubt(bootstrap, "only 'migrate bootstrap' runs it, before all migrations");
        }

        foreach (var file in FindTopFiles(folder, SpecialName()))
        {
            folder.Skip(file, "not run by 'migrate up'");
        }

        RunInOrder(folder, FindTopFiles(folder, FileName()));
    }

    public override IEnumerable<KeyValuePair<string, string>> FindOwnValues(FolderFile file) => [new("changelog", "CHANGELOG")];

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [CreatePart(source.ReplaceAll(DownSections.Remove(source.Text, Undo()), Variable()), disablesTransaction: false)];

    [GeneratedRegex(@"^[0-9]+(_.*)?\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex(@"^(bootstrap|onabort)\.sql$", MigrationNames.Options)]
    private static partial Regex SpecialName();

    [GeneratedRegex(@"^[ \t]*--[ \t]*//[ \t]*@UNDO\b", ScriptText.MarkerOptions)]
    private static partial Regex Undo();

    [GeneratedRegex(@"\$\{(?<name>[\w.-]+)\}")]
    private static partial Regex Variable();
}
