using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Protocols.Dialects;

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
        var zero = script.IndexOf((byte)0);
        return zero < 0 ? null : Describe(
            ScriptFile.GetLine(Encoding.Latin1.GetString(script), zero) - 1,
            "psql cannot read UTF-16, UTF-32 or other text with zero bytes. Save the file as UTF-8.");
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

    /// <summary>Recognizes a file that is no SQL text by its first bytes, before the rest is read.</summary>
    public static string? FindFormatProblem(string path)
    {
        using var file = File.OpenRead(path);
        Span<byte> head = stackalloc byte[8];
        return FindProblem(head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)]);
    }

    /// <summary>Returns the file and the line of a statement that is too long, among the scripts that a file includes.</summary>
    public static string? FindProblemOfIncludes(string path)
    {
        foreach (var included in SqlFiles.FindWithDependencies([path], includesData: false).Skip(1).Where(ScriptFile.IsLarge))
        {
            try
            {
                _ = ScriptFile.Read(included, SqlDialect.DollarQuotes);
            }
            catch (InvalidDataException e)
            {
                return $"{included}, {e.Message}";
            }
        }

        return null;
    }

    private static string Describe(int linesBefore, string problem) =>
        string.Create(CultureInfo.InvariantCulture, $"line {linesBefore + 1}: {problem}");
}
