using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>Reads a file of a migration folder so that its text has every row with a placeholder of its tool.</summary>
internal static partial class FolderScript
{
    /// <param name="path">The file.</param>
    /// <param name="dialect">Null before a kit has the file.</param>
    /// <param name="tool">Null before the tool is recognized.</param>
    /// <exception cref="InvalidDataException">The file cannot be decoded, or a statement is too long.</exception>
    public static ScriptFile Read(string path, SqlDialect? dialect, MigrationTool? tool)
    {
        var placeholder = tool switch
        {
            MigrationTool.DbUp or MigrationTool.DbUpWithSubfolders => DbUpVariable(),
            MigrationTool.Tern => TemplateAction(),
            _ => CommonPlaceholder(),
        };
        var script = ScriptFile.Decode(path, () => dialect ?? FindDialect(path), placeholder);
        if (script.IsAbridged && GooseSubstitution().IsMatch(script.Text))
        {
            script = ScriptFile.Decode(path, () => dialect ?? FindDialect(path), DollarSign());
        }

        var hasOnlyReturns = !script.Text.Contains('\n', StringComparison.Ordinal) && script.Text.Contains('\r', StringComparison.Ordinal);
        return hasOnlyReturns ? ScriptFile.FromBytes(Encoding.Latin1.GetBytes(ReadWhole(path))) : script;
    }

    /// <summary>Reads a file with all its rows.</summary>
    /// <exception cref="InvalidDataException">The file cannot be decoded.</exception>
    public static string ReadWhole(string path)
    {
        _ = ScriptBytes.Measure(path);
        var text = ScriptBytes.ReadAll(path);

        // To some clients, a file with only carriage returns is one line, and its first comment would hide all of it.
        return text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
    }

    /// <summary>Only the evidence for the tool depends on this. The kit reads the file again, with the dialect of its server.</summary>
    private static SqlDialect FindDialect(string path)
    {
        using var content = ScriptBytes.Open(path);
        var head = new byte[64 * 1024];
        var text = Encoding.Latin1.GetString(head, 0, content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false));
        return DialectSign().Match(text).Groups["backticks"].Success ? SqlDialect.Backticks : SqlDialect.DollarQuotes;
    }

    [GeneratedRegex(
        @"^-- \w+ database dump|\bFROM stdin\b|\bE'|(?<backticks>^/\*M?!|\b(TABLE|INTO|EXISTS) `|\w\\'\w)", ScriptText.MarkerOptions)]
    private static partial Regex DialectSign();

    [GeneratedRegex(@"\A\$(\{|[A-Za-z][A-Za-z0-9_-]*\$(?![A-Za-z0-9$]))", RegexOptions.ExplicitCapture)]
    private static partial Regex CommonPlaceholder();

    [GeneratedRegex(@"\A\$[A-Za-z0-9_\x80-\xFF-]+\$")]
    private static partial Regex DbUpVariable();

    [GeneratedRegex(@"\A\{\{")]
    private static partial Regex TemplateAction();

    [GeneratedRegex(@"\A\$")]
    private static partial Regex DollarSign();

    [GeneratedRegex(@"\+goose[ \t]+envsub", ScriptText.MarkerOptions)]
    private static partial Regex GooseSubstitution();
}
