using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>DbUp runs all SQL files in text order, and replaces <c>$name$</c>. Whether it uses transactions is set in code.</summary>
/// <remarks>See FileSystemScriptProvider.cs and VariableSubstitutionSqlParser.cs in https://github.com/DbUp/DbUp.</remarks>
internal sealed partial class DbUpRules(MigrationTool tool) : ToolRules(tool, "DbUp")
{
    public override bool HasPlaceholders => true;

    public static bool IsTypicalName(string name) => TypicalName().IsMatch(name);

    /// <summary>Refuses a string that is nothing but a variable, such as <c>'$Owner$'</c>. With DbUp's names, it proves the tool.</summary>
    public static void ThrowIfStringIsVariable(ScriptSource source)
    {
        var text = source.Text;
        foreach (var (variable, literal) in FindVariablesInStrings(text))
        {
            if (text.AsSpan(literal).TrimStart("EeNn").Length == variable.Length + "''".Length)
            {
                var choice = DescribeChoice(source.Call, MigrationTool.DbUp, variable);
                throw ScriptText.CreateProblem(text, variable.Index, $"the variable {variable.Value} has no value. {choice}");
            }
        }
    }

    /// <summary>Warns about text such as <c>$name$</c> in a folder without a tool: DbUp replaces it, and others store it.</summary>
    public static void WarnAboutVariables(FolderListing folder)
    {
        var files = folder.Steps.Select(step => step.File).Where(file => FindVariablesInStrings(file.Text).Any()).ToList();
        if (files.Count > 0)
        {
            var variable = FindVariablesInStrings(files[0].Text).First().Variable;
            var named = folder.Steps.Exists(step => step.File.Depth > 0) ? MigrationTool.DbUpWithSubfolders : MigrationTool.DbUp;
            var choice = DescribeChoice(folder.Call, named, variable);
            folder.Warnings.Add($"text such as {variable.Value} stays as written in {MigrationNames.Join(files)}. {choice}");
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

    private static string DescribeChoice(FolderCall call, MigrationTool named, Match variable) =>
        $"For a variable of DbUp, write {call.With(named, variable.Groups["name"].Value)}. "
        + $"For text, write {call.With(MigrationTool.Numbered)}.";

    private static IEnumerable<(Match Variable, Range Literal)> FindVariablesInStrings(string text)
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
                yield return (LoneVariable().Match(text, range.Start.Value), range);
            }
        }
    }

    [GeneratedRegex("^Script[0-9]{3}", MigrationNames.Options)]
    private static partial Regex TypicalName();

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
