using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Keeps the server from silently replacing text that is not valid in the encoding of a script.</summary>
internal static partial class ScriptEncoding
{
    public const string Remedy = "Save the file as UTF-8, or name its encoding at the top, for example with 'SET NAMES latin1;'.";

    private const int HeadLength = 4;

    /// <summary>Removes a byte order mark, and converts UTF-16 and UTF-32, which the client cannot read. Other bytes stay.</summary>
    public static ScriptFile ReadFile(string path) => NameFile(path, () => ScriptFile.Decode(path, SqlDialect.Backticks));

    /// <summary>Reads a file as the client does for <c>source</c>. Of UTF-16 and UTF-32, the bytes that prove it are enough.</summary>
    public static byte[] ReadIncludedFile(string path)
    {
        var head = ReadHead(path);
        return IsWide(head) ? head : Encoding.Latin1.GetBytes(NameFile(path, () => ScriptFile.Read(path, SqlDialect.Backticks)).Text);
    }

    /// <summary>Puts the name of the file before a message that begins with a line number.</summary>
    public static TResult NameFile<TResult>(string path, Func<TResult> read)
    {
        try
        {
            return read();
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{path}, {e.Message}", e);
        }
    }

    /// <summary>Refuses UTF-16 and UTF-32 in a file that is not converted.</summary>
    public static void ThrowIfWide(byte[] script, string name)
    {
        if (IsWide(script))
        {
            throw new InvalidDataException($"{name}: the text is UTF-16 or UTF-32, which the client cannot read. Save the file as UTF-8.");
        }
    }

    /// <summary>Whether a script switches to another encoding than UTF-8.</summary>
    public static bool NamesOtherEncoding(byte[] script) => OtherEncoding().IsMatch(Encoding.Latin1.GetString(script));

    /// <summary>
    /// Refuses invalid UTF-8 in names and definitions, which the server accepts without a warning. In rows it may be binary data, and the
    /// server warns when it is not.
    /// </summary>
    public static void ThrowIfInvalid(byte[] script, string name)
    {
        string? code = null;
        var statementEnd = 0;
        foreach (var offset in FindInvalidBytes(script))
        {
            code ??= SqlText.Mask(Encoding.Latin1.GetString(script));
            if (offset < statementEnd || code[offset] == ' ')
            {
                continue;
            }

            if (!RowStatement().IsMatch(code.AsSpan(code.LastIndexOf(';', offset) + 1)))
            {
                throw new InvalidDataException($"{name}, line {GetLine(script, offset)}: the text is not valid UTF-8. {Remedy}");
            }

            statementEnd = code.IndexOf(';', offset) is >= 0 and var end ? end : code.Length;
        }
    }

    /// <summary>Names the first line that is not valid UTF-8; <see langword="null"/> when all are.</summary>
    public static string? DescribeInvalidLine(Stream content, string name)
    {
        var (bytes, characters) = (new byte[16 * 1024], new char[16 * 1024]);
        var (line, pending) = (1L, 0);
        int count;
        do
        {
            count = content.Read(bytes.AsSpan(pending));
            var part = bytes.AsSpan(0, pending + count);
            var status = Utf8.ToUtf16(part, characters, out var valid, out _, replaceInvalidSequences: false, isFinalBlock: count == 0);
            line += part[..valid].Count((byte)'\n');
            if (status == OperationStatus.InvalidData)
            {
                return $"{name}, line {line} is the first that is not valid UTF-8. {Remedy}";
            }

            part[valid..].CopyTo(bytes);
            pending = part.Length - valid;
        }
        while (count > 0);

        return null;
    }

    /// <summary>Returns the first warning in the output of the client which says that the server has replaced text.</summary>
    public static string? FindReplacement(byte[] output) =>
        ReplacementWarning().Match(Encoding.UTF8.GetString(output)) is { Success: true } warning ? warning.Value : null;

    /// <summary>SQL begins with ASCII, so UTF-16 and UTF-32 have a zero among their first bytes, even after a mark.</summary>
    private static bool IsWide(byte[] script) => script.Take(HeadLength).Contains((byte)0);

    private static int GetLine(byte[] script, int offset) => ScriptFile.GetLine(Encoding.Latin1.GetString(script), offset);

    private static byte[] ReadHead(string path)
    {
        using var file = new BinaryReader(File.OpenRead(path));
        return file.ReadBytes(HeadLength);
    }

    private static IEnumerable<int> FindInvalidBytes(byte[] script)
    {
        for (int offset = 0, length; offset < script.Length; offset += length)
        {
            if (Rune.DecodeFromUtf8(script.AsSpan(offset), out _, out length) != OperationStatus.Done)
            {
                yield return offset;
            }
        }
    }

    [GeneratedRegex(
        @"(\bSET\s+(NAMES|CHARACTER\s+SET|CHARSET)\s+|\bcharacter_set_client\s*=\s*|^(charset|\\C)\s+)['""]?(?!utf8|default)[a-z]",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex OtherEncoding();

    [GeneratedRegex(@"^\s*(INSERT|REPLACE|UPDATE)\b", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex RowStatement();

    [GeneratedRegex(@"^Warning \(Code (1366\): Incorrect string value|1977\)).*", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex ReplacementWarning();
}
