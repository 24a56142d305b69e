using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>
/// Checks the bytes of a migration for psql without decoding them. A script may set its own <c>client_encoding</c>, and the server
/// refuses bytes that are not valid in it.
/// </summary>
internal static class SqlScript
{
    /// <summary>Returns the line and the reason why psql would misread a file; null when it would not.</summary>
    public static string? FindProblem(ReadOnlySpan<byte> script)
    {
        if (script.StartsWith("PGDMP"u8))
        {
            return Describe(
                0, "the file is an archive of pg_dump -Fc, not SQL. Convert it: pg_restore --no-owner --no-privileges -f dump.sql FILE");
        }

        if (script is [0x1F, 0x8B, ..])
        {
            return Describe(0, "the file is compressed. Unpack it, or let SqlMigration.FromDirectory read its folder.");
        }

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

    private static string Describe(int linesBefore, string problem) =>
        string.Create(CultureInfo.InvariantCulture, $"line {linesBefore + 1}: {problem}");
}
