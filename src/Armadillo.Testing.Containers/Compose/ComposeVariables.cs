using System.Text.RegularExpressions;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>The variables that compose files can use: those of the environment, then those of files such as <c>.env</c>.</summary>
/// <param name="getOuterValue">Returns the variables that win over those of files.</param>
internal sealed partial class ComposeVariables(Func<string, string?> getOuterValue)
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    internal string? Find(string name) => getOuterValue(name) ?? _values.GetValueOrDefault(name);

    /// <summary>Sets a variable that only applies when nothing else sets it.</summary>
    internal void SetDefault(string name, string value) => _ = _values.TryAdd(name, value);

    /// <summary>Adds the variables of a file.</summary>
    internal void AddFile(string file, ComposeProblems problems)
    {
        foreach (var (name, value) in ReadFile(file, isRaw: false, Find, problems))
        {
            _values[name] = value;
        }
    }

    /// <summary>Reads a file of variables. Values that are not in single quotes may contain variables, also those of earlier lines.</summary>
    /// <param name="file">Path of the file.</param>
    /// <param name="isRaw">Whether quotes and dollar signs are part of the values.</param>
    /// <param name="getVariable">Returns the variables that values can refer to.</param>
    /// <param name="problems">Gets the lines that are no variables.</param>
    internal static Dictionary<string, string> ReadFile(string file, bool isRaw, Func<string, string?> getVariable, ComposeProblems problems)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        var text = ComposeText.ReadFile(file).ReplaceLineEndings("\n");
        for (var position = 0; position < text.Length;)
        {
            var match = (isRaw ? RawVariable() : Variable()).Match(text, position);
            var line = text.AsSpan(0, position).Count('\n') + 1;
            if (!match.Success)
            {
                var rest = text[position..].Split('\n')[0];
                if (!string.IsNullOrWhiteSpace(rest) && !rest.TrimStart().StartsWith('#'))
                {
                    problems.Add(file, line, OpenQuote().IsMatch(rest) ? "the value has a quote that is not closed." : $"'{rest.Trim()}' is not a variable such as NAME=value.");
                }

                position += rest.Length + 1;
                continue;
            }

            position = match.Index + match.Length;
            if (Read(match) is { } value)
            {
                variables[match.Groups["name"].Value] = value;
            }

            string? Read(Match match)
            {
                try
                {
                    return !match.Groups["is"].Success ? getVariable(match.Groups["name"].Value)
                        : match.Groups["raw"] is { Success: true } raw ? raw.Value
                        : match.Groups["single"] is { Success: true } single ? single.Value.Replace(@"\'", "'", StringComparison.Ordinal)
                        : ComposeText.Interpolate(
                            match.Groups["double"] is { Success: true } quoted ? ComposeText.UnescapeVariableValue(quoted.Value) : match.Groups["plain"].Value.Trim(),
                            name => getVariable(name) ?? variables.GetValueOrDefault(name));
                }
                catch (FormatException e)
                {
                    problems.Add(file, line, e.Message + ".");
                    return null;
                }
            }
        }

        return variables;
    }

    /// <summary>One variable with its value, which may have several lines when it is quoted. What follows a closing quote or <c> #</c> is a comment.</summary>
    [GeneratedRegex("""\G[ \t]*(?:export[ \t]+)?(?<name>[A-Za-z_][\w.\-\[\]]*)[ \t]*(?:(?<is>=|:(?=[ \t]))[ \t]*(?:'(?<single>(?:\\'|[^'])*)'[^\n]*|"(?<double>(?:\\.|[^"\\])*)"[^\n]*|(?!['"])(?<plain>(?:(?![ \t]#)[^\n])*)[^\n]*))?(?:\n|\z)""", RegexOptions.Singleline)]
    private static partial Regex Variable();

    [GeneratedRegex(@"\G[ \t]*(?<name>[^\s=#][^\s=]*)(?:(?<is>=)(?<raw>[^\n]*))?(?:\n|\z)")]
    private static partial Regex RawVariable();

    [GeneratedRegex("""^[^=:]*[=:]\s*['"]""")]
    private static partial Regex OpenQuote();
}
