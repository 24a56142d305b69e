using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>DbUp runs all SQL files in text order, and replaces <c>$name$</c>. Whether it uses transactions is set in code.</summary>
/// <remarks>See FileSystemScriptProvider.cs and VariableSubstitutionSqlParser.cs in https://github.com/DbUp/DbUp.</remarks>
internal sealed partial class DbUpRules(MigrationTool tool) : ToolRules(tool, "DbUp")
{
    public override bool HasPlaceholders => true;

    /// <summary>Refuses text such as <c>$name$</c> in a folder without a tool: DbUp replaces it, and others store it.</summary>
    public static void RefuseVariables(FolderListing folder)
    {
        var files = folder.Steps.Select(step => step.File).Where(file => FindVariablesInStrings(file.Text).Any()).ToList();
        if (files.Count > 0)
        {
            var variable = FindVariablesInStrings(files[0].Text).First();
            var tool = folder.Steps.Exists(step => step.File.Depth > 0) ? MigrationTool.DbUpWithSubfolders : MigrationTool.DbUp;
            folder.Problems.Add(
                $"{MigrationNames.Join(files)}: {variable.Value} may be a placeholder without a value. For a variable of DbUp, write "
                + $"{folder.Call.With(tool, variable.Groups["name"].Value)}. For text, write {folder.Call.With(MigrationTool.Numbered)}.");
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

    private static IEnumerable<Match> FindVariablesInStrings(string text)
    {
        if (!LoneVariable().IsMatch(text) || GeneratedScript().IsMatch(text))
        {
            yield break;
        }

        var strings = ScriptText.FindTokens(text, SqlTokenKind.String).Where(range => text[range.Start] != '$');
        foreach (var range in strings.Concat(ScriptText.FindTokens(text, SqlTokenKind.QuotedName)))
        {
            // Password hashes have further dollar signs, and a dollar quote inside a string has its tag twice.
            var literal = text[range];
            var count = LoneVariable().Matches(literal).DistinctBy(variable => variable.Value).Count();
            if (count > 0 && count * 2 == literal.AsSpan().Count('$') && !HashPrefix().IsMatch(literal))
            {
                yield return LoneVariable().Match(text, range.Start.Value);
            }
        }
    }

    [GeneratedRegex(@"\$((argon2|[bs]crypt|pbkdf2|sha[0-9]|md5|apr1)[\w-]*|[yPHS])\$", RegexOptions.ExplicitCapture)]
    private static partial Regex HashPrefix();

    [GeneratedRegex(@"\$(?<name>[A-Za-z0-9_\x80-\xFF-]+)\$")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<![A-Za-z0-9$])\$(?<name>[A-Za-z][A-Za-z0-9_-]*)\$(?![A-Za-z0-9$])")]
    private static partial Regex LoneVariable();

    /// <summary>The strings in a dump, or in a script of Entity Framework Core, are data.</summary>
    [GeneratedRegex(@"^-- \w+ (database dump|dump [0-9])|__EFMigrationsHistory", ScriptText.MarkerOptions)]
    private static partial Regex GeneratedScript();
}
