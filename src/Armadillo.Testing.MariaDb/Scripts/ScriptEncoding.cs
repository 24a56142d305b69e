using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Keeps the server from silently replacing text that is not valid in the encoding of a script.</summary>
internal static partial class ScriptEncoding
{
    public const string Remedy = "Save the file as UTF-8, or name its encoding at the top, for example with 'SET NAMES latin1;'.";

    /// <summary>Removes a byte order mark, and converts UTF-16 and UTF-32, which the client cannot read. Other bytes stay.</summary>
    public static byte[] ReadFile(string path)
    {
        var file = File.ReadAllBytes(path);
        if (HasWideMark(file))
        {
            return Encoding.UTF8.GetBytes(TextFile.Read(path));
        }

        ThrowIfWide(file, path);
        return file.StartsWith(Encoding.UTF8.Preamble) ? file[Encoding.UTF8.Preamble.Length..] : file;
    }

    /// <summary>Refuses UTF-16 and UTF-32 in a file that is not converted. In both, its first character has a zero byte.</summary>
    public static void ThrowIfWide(byte[] script, string name)
    {
        if (HasWideMark(script) || script is [0, ..] or [_, 0, ..])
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

    /// <summary>Returns the first line that is not valid UTF-8; <see langword="null"/> when all are.</summary>
    public static int? FindInvalidLine(byte[] script) =>
        FindInvalidBytes(script).Select(offset => (int?)GetLine(script, offset)).FirstOrDefault();

    /// <summary>Returns the first warning in the output of the client which says that the server has replaced text.</summary>
    public static string? FindReplacement(byte[] output) =>
        ReplacementWarning().Match(Encoding.UTF8.GetString(output)) is { Success: true } warning ? warning.Value : null;

    private static bool HasWideMark(byte[] file) => file is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, 0, 0xFE, 0xFF, ..];

    private static int GetLine(byte[] script, int offset) => script.AsSpan(0, offset).Count((byte)'\n') + 1;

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
