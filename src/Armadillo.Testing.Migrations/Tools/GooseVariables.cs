using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Expands the environment variables between <c>-- +goose ENVSUB ON</c> and <c>OFF</c>.</summary>
/// <remarks>See https://github.com/pressly/goose#environment-variable-substitution.</remarks>
internal static partial class GooseVariables
{
    public static IEnumerable<string> FindNames(string text) => FindVariables(text).Select(match => match.Groups["name"].Value).Distinct();

    /// <exception cref="InvalidDataException">A variable has neither a value nor a default, or an expression is not supported.</exception>
    public static string Expand(string text, ScriptSource source) => Region().Replace(
        text, region => Expression().Replace(region.Value, match => Evaluate(match, source, text, region.Index + match.Index)));

    private static IEnumerable<Match> FindVariables(string text) =>
        Region().Matches(text).SelectMany(region => Expression().Matches(region.Value)).Where(match => match.Groups["name"].Success);

    private static string Evaluate(Match match, ScriptSource source, string text, int position)
    {
        if (match.Groups["comment"].Success)
        {
            return match.Value;
        }

        if (match.Groups["escape"].Success)
        {
            return "$";
        }

        if (match.Groups["name"] is not { Success: true, Value: var name })
        {
            throw ScriptText.CreateProblem(
                text, position, "only $NAME, ${NAME}, ${NAME:-default}, ${NAME-default} and ${NAME?message} can be expanded.");
        }

        var value = source.FindValue(name);
        var operand = match.Groups["operand"].Value;
        switch (match.Groups["operator"].Value)
        {
            case ":-":
                return string.IsNullOrEmpty(value) ? operand : value;
            case "" or "?" or ":?" when value is null:
                var call = source.Call.With(MigrationTool.Goose, name);
                throw ScriptText.CreateProblem(text, position, $"{match.Value} has no value. Set the variable, or give one: {call}.");
            default:
                return value ?? operand;
        }
    }

    [GeneratedRegex(
        @"^--[ \t]*\+goose[ \t]+envsub(st)?[ \t]+on\b(?s:.*?)(^--[ \t]*\+goose[ \t]+envsub(st)?[ \t]+off\b|\z)", ScriptText.MarkerOptions)]
    private static partial Regex Region();

    [GeneratedRegex(
        @"(?<comment>^[ \t]*--.*)|(?<escape>\$\$|\\\$)|\$(?<name>[a-z][a-z0-9_]*)"
        + @"|\$\{((?<name>[a-z_][a-z0-9_]*)((?<operator>:?[-?])(?<operand>[^$}\n]*))?\})?",
        ScriptText.MarkerOptions)]
    private static partial Regex Expression();
}
