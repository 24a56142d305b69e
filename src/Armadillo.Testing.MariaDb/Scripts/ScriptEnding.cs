using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Ends the session of a script so that the server never rolls back its changes in silence.</summary>
internal sealed partial class ScriptEnding
{
    /// <summary>Sends what the client has collected, whatever the delimiter is. It does nothing if there is no statement.</summary>
    private const string Send = @"\g";

    /// <summary>Fails with error 1568 while a transaction is open, on MariaDB and MySQL, and needs no privilege.</summary>
    private const string Check = "SET TRANSACTION READ WRITE";

    private readonly int _lineCount;

    /// <param name="script">The script.</param>
    /// <param name="isCommittedByTool">Whether its migration tool commits at the end.</param>
    public ScriptEnding(byte[] script, bool isCommittedByTool)
    {
        var code = SqlText.Mask(Encoding.Latin1.GetString(script));

        // The client reads nothing after its command "exit".
        var content = Exit().Match(code) is { Success: true } exit ? script.AsSpan(0, exit.Index) : script;
        _lineCount = ScriptFile.GetLine(Encoding.Latin1.GetString(content), content.Length);

        // Without autocommit, even a query after the last COMMIT opens a transaction. That is no mistake.
        var mayHaveChanges = Change().IsMatch(code, LastCommit().Match(code).Index);
        var statement = isCommittedByTool || !mayHaveChanges ? "COMMIT" : Check;
        Input = [.. content, .. Encoding.ASCII.GetBytes($"\n{Send}\n{statement}{Send}\n")];
    }

    /// <summary>What the client gets, without the rows of a large file.</summary>
    public byte[] Input { get; }

    /// <summary>Joins the parts of a file. Each begins with a comment, so the end of the part before fits on that line.</summary>
    public static string Join(IReadOnlyList<ScriptPart> parts)
    {
        var text = new StringBuilder(parts[0].Text);
        foreach (var (before, part) in parts.Zip(parts.Skip(1)))
        {
            text.Append(before.Transaction == ScriptTransaction.ByTool ? $"{Send} COMMIT{Send} " : $"{Send} ").Append(part.Text);
        }

        return text.ToString();
    }

    /// <summary>Whether the client's errors say that the script has left a transaction open.</summary>
    public bool ShowsOpenTransaction(string errors) => CheckError().Match(errors) is { Success: true } error
        && int.Parse(error.Groups["line"].ValueSpan, CultureInfo.InvariantCulture) > _lineCount;

    [GeneratedRegex(@"(?<=[;\n][ \t]{0,20})(exit|quit|\\q)[ \t]*;?\s*\z", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Exit();

    [GeneratedRegex(@"\bCOMMIT\b", RegexOptions.IgnoreCase | RegexOptions.RightToLeft)]
    private static partial Regex LastCommit();

    [GeneratedRegex(
        @"\b(INSERT|UPDATE|DELETE|REPLACE|LOAD|CALL|DO|EXECUTE|SOURCE)\b|\\\.", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Change();

    [GeneratedRegex(@"^ERROR 1568 \(\w+\) at line (?<line>\d+):", RegexOptions.Multiline)]
    private static partial Regex CheckError();
}
