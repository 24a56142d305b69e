using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>
/// Decides whether <c>${name}</c> needs a value. Flyway's file names do not prove it: Evolve has the same names and keeps such text, and
/// an application may turn Flyway's replacement off.
/// </summary>
internal static partial class FlywayPlaceholders
{
    /// <summary>Lets the selected files keep their placeholders, unless something shows that Flyway replaces them.</summary>
    public static void Settle(FolderListing folder)
    {
        var files = folder.Steps.Where(step => !step.Settings.DisablesPlaceholders && Find(step.File.Text).Any())
            .Select(step => step.File).Distinct().ToList();
        var configuration = FlywayFile.FindConfiguration(folder)?.Text ?? "";
        var isOff = ReplacementOff().IsMatch(configuration) || OtherPrefix().IsMatch(configuration);
        var isOn = folder.IsToolNamed || ConfiguredValue().IsMatch(configuration) || files.Exists(file => ProvesReplacement(file.Text));
        if (files.Count == 0 || (isOn && !isOff))
        {
            return;
        }

        for (var index = 0; index < folder.Steps.Count; index++)
        {
            var step = folder.Steps[index];
            folder.Steps[index] = step with { Settings = step.Settings with { KeepsUnknownPlaceholders = true } };
        }

        if (!isOff)
        {
            var first = Find(files[0].Text).First();
            folder.Warnings.Add(
                $"text such as {first.Value} stays as written in {MigrationNames.Join(files)}. For a placeholder of Flyway, write "
                + $"{folder.Call.With(MigrationTool.Flyway, first.Groups["name"].Value)}. "
                + "For text, put a file flyway.conf with the line flyway.placeholderReplacement=false into the folder.");
        }
    }

    /// <exception cref="InvalidDataException">A placeholder needs a value, and has none.</exception>
    public static string Replace(ScriptSource source) => source.Settings switch
    {
        { DisablesPlaceholders: true } => source.Text,
        { KeepsUnknownPlaceholders: true } => source.ReplaceKnown(source.Text, Placeholder()),
        _ => source.ReplaceAll(source.Text, Placeholder()),
    };

    /// <summary>Returns the placeholders outside of comments.</summary>
    private static IEnumerable<Match> Find(string text)
    {
        if (!Placeholder().IsMatch(text))
        {
            return [];
        }

        // MySQL runs the content of /*! and /*M! comments.
        var comments = ScriptText.FindTokens(text, SqlTokenKind.Comment)
            .Where(range => text.AsSpan(range) is not (['/', '*', '!', ..] or ['/', '*', 'M', '!', ..])).ToList();
        return Placeholder().Matches(text)
            .Where(match => !comments.Exists(range => range.Start.Value <= match.Index && match.Index < range.End.Value));
    }

    /// <summary>Whether a file has one of Flyway's own placeholders, or one outside of quotes, where it would be a syntax error.</summary>
    private static bool ProvesReplacement(string text)
    {
        if (Find(text).Any(match => match.Value.StartsWith("${flyway:", StringComparison.OrdinalIgnoreCase)))
        {
            return true;
        }

        return !UncertainQuoting().IsMatch(text)
            && ScriptText.FindTokens(text, SqlTokenKind.Symbol).Any(symbol => text.AsSpan(..symbol.End) is [.., '$', '{']);
    }

    /// <summary>A name has no quotes or commas, so JSON in a dollar quote, such as <c>$${"a": 1}$$</c>, is no placeholder.</summary>
    [GeneratedRegex(@"\$\{(?<name>[^}\n""',]{1,200})\}")]
    private static partial Regex Placeholder();

    /// <summary>Syntax with which only the server or its client can tell what is quoted.</summary>
    [GeneratedRegex(@"[\\#`]|\b(STDIN|DELIMITER)\b", MigrationNames.Options)]
    private static partial Regex UncertainQuoting();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?placeholderReplacement[ \t]*=[ \t]*false", ScriptText.MarkerOptions)]
    private static partial Regex ReplacementOff();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?placeholderPrefix[ \t]*=(?![ \t""']*\$\{)", ScriptText.MarkerOptions)]
    private static partial Regex OtherPrefix();

    [GeneratedRegex(@"^[ \t\[]*(flyway\.)?placeholders\b", ScriptText.MarkerOptions)]
    private static partial Regex ConfiguredValue();
}
