using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps;

/// <summary>Shows the lines around some call sites as HTML. A file that is not there, or has become too short, is left out.</summary>
internal static partial class SourceExcerpts
{
    private const int ContextLines = 2;
    private const int MaxLineLength = 240;

    /// <summary>The line ends that the C# compiler counts.</summary>
    private static readonly string[] _lineEnds = ["\r\n", "\r", "\n", "\u0085", "\u2028", "\u2029"];

    /// <param name="locations">The call sites.</param>
    /// <param name="hide">Hides the known secrets of a text.</param>
    public static string Draw(IEnumerable<SourceLocation> locations, Func<string, string> hide)
    {
        var html = new StringBuilder();
        foreach (var file in locations.GroupBy(location => location.File))
        {
            var lines = ReadLines(file.First());
            var marked = file.Select(location => location.Line).Where(line => line >= 1 && line <= lines.Length).ToHashSet();
            var shown = marked.SelectMany(line => Enumerable.Range(line - ContextLines, (2 * ContextLines) + 1))
                .Where(line => line >= 1 && line <= lines.Length).Distinct().Order().ToList();
            if (shown.Count == 0)
            {
                continue;
            }

            html.Append("<div class=\"source\">").Append(Html.Element("b", hide(file.Key.Split('/', '\\')[^1]))).Append("<pre>");
            foreach (var (index, line) in shown.Index())
            {
                if (index > 0 && shown[index - 1] != line - 1)
                {
                    html.Append("<span>    ⋮</span>\n");
                }

                var text = string.Create(CultureInfo.InvariantCulture, $"{line,5}  {Hide(lines[line - 1], hide)}");
                html.Append(Html.Element(marked.Contains(line) ? "mark" : "span", text)).Append('\n');
            }

            html.Append("</pre></div>\n");
        }

        return html.ToString();
    }

    private static string Hide(string line, Func<string, string> hide)
    {
        var text = PossibleSecrets.Hide("", SecretLiteral().Replace(hide(line), "***"));
        return text.Length > MaxLineLength ? text[..MaxLineLength] + SecretMask.CutMark : text;
    }

    /// <summary>A string that is assigned or passed to something with the name of a secret.</summary>
    [GeneratedRegex("(?<=" + SecretNames.Ending + @"(\s*[=:]\s*|\((""[^""]*"",\s*)?)[@$]*"")[^""]{8,}(?="")", SecretNames.Options)]
    private static partial Regex SecretLiteral();

    private static string[] ReadLines(SourceLocation location)
    {
        try
        {
            return FindFile(location) is { } path ? File.ReadAllText(path).Split(_lineEnds, StringSplitOptions.None) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>A deterministic build records paths below the root of the repository, which is usually above the tests.</summary>
    private static string? FindFile(SourceLocation location)
    {
        var recorded = location.GetPathBelow(root: null);
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (Path.Combine(directory.FullName, recorded) is var path && File.Exists(path))
            {
                return path;
            }
        }

        return null;
    }
}
