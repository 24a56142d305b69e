using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>DbUp runs all SQL files in text order, and replaces <c>$name$</c>. Whether it uses transactions is set in code.</summary>
/// <remarks>See FileSystemScriptProvider.cs and VariableSubstitutionSqlParser.cs in https://github.com/DbUp/DbUp.</remarks>
internal sealed partial class DbUpRules(MigrationTool tool) : ToolRules(tool, "DbUp")
{
    public override bool HasPlaceholders => true;

    /// <summary>Refuses a string such as <c>'$Owner$'</c> in a file whose tool is unknown: DbUp replaces it, and others store it.</summary>
    public static void ThrowIfVariableIsInString(ScriptSource source)
    {
        var text = source.Text;
        if (!LoneVariable().IsMatch(text) || GeneratedScript().IsMatch(text))
        {
            return;
        }

        var strings = ScriptText.FindTokens(text, SqlTokenKind.String).Where(range => text[range.Start] != '$');
        foreach (var range in strings.Concat(ScriptText.FindTokens(text, SqlTokenKind.QuotedName)))
        {
            // Password hashes have further dollar signs, and a dollar quote inside a string has its tag twice.
            var literal = text[range];
            var variables = LoneVariable().Matches(literal);
            if (variables.Count > 0 && variables.DistinctBy(variable => variable.Value).Count() * 2 == literal.AsSpan().Count('$'))
            {
                throw ScriptText.CreateProblem(
                    text,
                    range.Start.Value + variables[0].Index,
                    $"{variables[0].Value} may be a variable of DbUp, or ordinary text. For a variable, write "
                    + $"{source.Call.With(MigrationTool.DbUp, variables[0].Groups["name"].Value)}. "
                    + $"For text, write {source.Call.With(MigrationTool.Numbered)}.");
            }
        }
    }

    public override void Select(FolderListing folder)
    {
        var scripts = Tool == MigrationTool.DbUpWithSubfolders ? folder.Files.Where(file => file.IsSql) : folder.TopScripts;

        // The name of a script is its path, with dots between the folders.
        RunInOrder(folder, scripts.OrderBy(file => file.RelativePath.Replace('/', '.'), StringComparer.Ordinal));
    }

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [new(source.ReplaceAll(source.Text, Variable()), ScriptTransaction.IfNeeded)];

    [GeneratedRegex(@"\$(?<name>[A-Za-z0-9_\x80-\xFF-]+)\$")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<![A-Za-z0-9$])\$(?<name>[A-Za-z][A-Za-z0-9_-]*)\$(?![A-Za-z0-9$])")]
    private static partial Regex LoneVariable();

    /// <summary>The strings in a dump, or in a script of Entity Framework Core, are data.</summary>
    [GeneratedRegex(@"^-- \w+ (database dump|dump [0-9])|__EFMigrationsHistory", ScriptText.MarkerOptions)]
    private static partial Regex GeneratedScript();
}
