using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>tern runs <c>NUMBER_name.sql</c> by number, up to its separator line. Each file is a Go template.</summary>
/// <remarks>See https://github.com/jackc/tern/blob/master/migrate/migrate.go.</remarks>
internal sealed partial class TernRules() : ToolRules(MigrationTool.Tern, "tern")
{
    public override bool HasSections => true;

    public override bool HasPlaceholders => true;

    public override bool HasMarkers(string text) => Separator().IsMatch(text) || NoTransaction().IsMatch(text);

    public override FolderFile? FindEvidence(FolderListing folder) => base.FindEvidence(folder) ?? folder.Find("tern.conf");

    public override void Select(FolderListing folder) => RunByNumber(folder, FindTopFiles(folder, FileName()));

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        var text = DownSections.Remove(source.Text, Separator());
        if (TemplateAction().Match(text) is { Success: true } action)
        {
            throw ScriptText.CreateProblem(
                text, action.Index, "of tern's templates, only {{.name}} can be expanded. Run tern itself with SqlMigration.FromCode.");
        }

        return [CreatePart(source.ReplaceAll(text, TemplateField()), NoTransaction().IsMatch(text))];
    }

    [GeneratedRegex(@"^[0-9]+_.+\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex("---- create above / drop below ----")]
    private static partial Regex Separator();

    [GeneratedRegex(@"^---- tern: disable-tx ----\r?$", RegexOptions.Multiline)]
    private static partial Regex NoTransaction();

    [GeneratedRegex(@"\{\{ *\.(?<name>\w+) *\}\}")]
    private static partial Regex TemplateField();

    [GeneratedRegex(@"\{\{(?! *\.\w+ *\}\})(- )? *[.$/a-z]", RegexOptions.ExplicitCapture)]
    private static partial Regex TemplateAction();
}
