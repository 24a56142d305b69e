using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>What psql runs for a migration: a script with the lines of the original, and the commands around it.</summary>
/// <remarks>Each character stands for one byte, as in Latin-1, because a script may set its own <c>client_encoding</c>.</remarks>
internal sealed partial class PsqlScript
{
    /// <summary>Occurs in the output of psql when the script has left changes uncommitted.</summary>
    public const string OpenTransactionMark = "\"armadillo: open transaction";

    /// <summary>Fails if the session's transaction has written something. Unlike a result, an error cannot be redirected with \o.</summary>
    private const string OpenTransactionCheck =
        "SELECT CAST('armadillo: open transaction ' || pg_catalog.txid_current_if_assigned() AS integer)";

    /// <summary>After an error that the script has ignored, a bare COMMIT would roll back and report success.</summary>
    private const string Commit = "SELECT 1; COMMIT";

    private readonly ScriptFile _file;
    private readonly string _original;
    private readonly bool _beginsTransaction;
    private readonly bool _commits;
    private readonly int _partCount;

    /// <param name="file">Has the rows that the texts leave out.</param>
    /// <param name="original">The file as it is stored; empty for a large one that psql cannot read itself.</param>
    /// <param name="parts">What runs of it.</param>
    public PsqlScript(ScriptFile file, string original, IReadOnlyList<ScriptPart> parts)
    {
        _file = file;
        _original = original;
        _partCount = parts.Count;
        var text = new StringBuilder();
        foreach (var (index, part) in parts.Index())
        {
            var hasTransaction = TransactionNeeds.GetsTransaction(part);
            if (index == 0)
            {
                _beginsTransaction = hasTransaction;
            }
            else
            {
                // A part begins with a comment, so these fit on its first line.
                text.Append(_commits ? ";COMMIT;" : ";").Append(hasTransaction ? "BEGIN;" : "");
            }

            text.Append(part.Text);
            _commits = hasTransaction || part.Transaction == ScriptTransaction.ByTool;
        }

        Text = text.ToString();
    }

    public string Text { get; }

    /// <summary>Whether one transaction is added around the whole script.</summary>
    public bool HasOneTransaction => _beginsTransaction && _partCount == 1;

    /// <summary>Whether psql can run the file itself.</summary>
    public bool IsOriginal => Text == _original;

    public bool HasIncludes => Include().IsMatch(Text);

    /// <summary>Whether it reads files that the stored file does not name, because that is compressed or has placeholders.</summary>
    public bool HasHiddenIncludes => !IsOriginal && FindIncludes(Text).Except(FindIncludes(_original), StringComparer.Ordinal).Any();

    /// <summary>Whether <see cref="Text"/> lacks the rows of a large file.</summary>
    public bool IsAbridged => _file.IsAbridged;

    /// <summary>What stands for it in a cache key.</summary>
    public string Key => KeyPart.Hash([new KeyPart("", WriteAsUtf8), .. GetArguments("")]);

    private string Ending => _commits ? Commit : OpenTransactionCheck;

    /// <summary>Writes a copy that runs in the directory of the original, where \ir would not look.</summary>
    public void WriteCopy(string path)
    {
        using var copy = File.Create(path);
        _file.Write(RelativeInclude().Replace(Text, @"\i"), copy);
    }

    /// <summary>Returns the arguments with which psql runs the script from a file. They share one session.</summary>
    public string[] GetArguments(string path)
    {
        string[] begin = _beginsTransaction ? ["-c", "BEGIN"] : [];
        return [.. begin, "-f", path, "-c", Ending];
    }

    /// <summary>Returns what <see cref="GetArguments"/> does, as lines of another script.</summary>
    public string GetCommands(string name) => $"{(_beginsTransaction ? "BEGIN;" : "")}\n\\i {name}\n{Ending};\n";

    private static IEnumerable<string> FindIncludes(string text) => Include().Matches(text).Select(match => match.Value);

    private void WriteAsUtf8(Stream target)
    {
        using var transcoder = Encoding.CreateTranscodingStream(target, Encoding.UTF8, Encoding.Latin1, leaveOpen: true);
        _file.Write(Text, transcoder);
    }

    [GeneratedRegex(@"\\(?<=^[ \t]*\\)(?:ir|include_relative)(?=[ \t])", RegexOptions.Multiline)]
    private static partial Regex RelativeInclude();

    [GeneratedRegex(@"\\(?:ir?|include|include_relative|copy)[ \t][^\r\n]*", RegexOptions.IgnoreCase)]
    private static partial Regex Include();
}
