using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>
/// Prepares the bytes of a migration for psql without decoding them. A script may set its own <c>client_encoding</c>, and the server
/// refuses bytes that are not valid in it.
/// </summary>
internal static partial class SqlScript
{
    /// <summary>Returns the line and the reason why psql would misread a file; null when it would not.</summary>
    public static string? FindProblem(ReadOnlySpan<byte> script)
    {
        // psql drops the rest of such a line without a message.
        var zero = script is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] ? 0 : script.IndexOf((byte)0);
        return zero < 0 ? null : Describe(
            script[..zero].Count((byte)'\n'), "psql cannot read UTF-16, UTF-32 or other text with zero bytes. Save the file as UTF-8.");
    }

    /// <summary>Returns the line and the reason why SQL from code cannot be written as UTF-8 for psql; null when it can.</summary>
    public static string? FindProblem(string sql)
    {
        var bytes = new byte[Encoding.UTF8.GetByteCount(sql)];
        var isValid = Utf8.FromUtf16(sql, bytes, out var validLength, out _, replaceInvalidSequences: false) == OperationStatus.Done;
        var position = isValid ? sql.IndexOf('\0', StringComparison.Ordinal) : validLength;
        return position < 0 ? null : Describe(
            sql.AsSpan(0, position).Count('\n'), "the text has a zero character or half of a surrogate pair, which SQL cannot contain.");
    }

    /// <summary>Returns a script without its down part, to run in the directory of the original; null when it has none.</summary>
    public static byte[]? FindUpPart(byte[] script)
    {
        // Latin-1 maps each byte to one character and back.
        var original = Encoding.Latin1.GetString(script);
        var upPart = MigrationFiles.RemoveDownPart(original);

        // The copy is elsewhere, so \ir would not find what is beside the original.
        return upPart == original ? null : Encoding.Latin1.GetBytes(RelativeInclude().Replace(upPart, @"\i"));
    }

    private static string Describe(int linesBefore, string problem) =>
        string.Create(CultureInfo.InvariantCulture, $"line {linesBefore + 1}: {problem}");

    [GeneratedRegex(@"\\(?<=^[ \t]*\\)(?:ir|include_relative)(?=[ \t])", RegexOptions.Multiline)]
    private static partial Regex RelativeInclude();
}
