using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Finds the files that a script reads with <c>source</c> and <c>LOAD DATA LOCAL INFILE</c>.</summary>
internal static partial class ScriptIncludes
{
    /// <summary>Returns the existing files, also those that the included scripts read.</summary>
    /// <param name="script">The script.</param>
    /// <param name="directory">The working directory of the client, where all relative paths start.</param>
    public static IReadOnlyList<IncludedFile> Find(string script, string directory)
    {
        var files = new List<IncludedFile>();
        Add(script);
        return files;

        void Add(string text)
        {
            foreach (Match match in Include().Matches(text))
            {
                var path = Path.GetFullPath(match.Groups["path"].Value.TrimEnd(';', ' ', '\t'), directory);
                if (File.Exists(path) && !files.Exists(file => file.Path == path))
                {
                    var content = match.Groups["source"].Success ? ScriptEncoding.ReadIncludedFile(path) : null;
                    files.Add(new IncludedFile(path, content));
                    Add(Encoding.UTF8.GetString(content ?? []).TrimStart('\uFEFF'));
                }
            }
        }
    }

    [GeneratedRegex(
        @"(?<source>(^|;)[ \t]*source|\\\.)[ \t]+(?<path>[^\r\n;\0]+)|\bLOCAL\s+INFILE\s+['""](?<path>[^'""\0]+)",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Include();
}

/// <summary>A file that a script reads: another script, or data.</summary>
/// <param name="Path">Its full path.</param>
/// <param name="Script">The script, without the rows of a large one; null for data.</param>
internal sealed record IncludedFile(string Path, byte[]? Script);
