using System.Text;

namespace Armadillo.Testing.Protocols;

/// <summary>Shortens the strings of a long SQL text, so that the statements after them can be read at a bounded cost.</summary>
internal static class SqlAbridgement
{
    private const int MaxStringLength = 200;
    private const int MaxLength = 2 * ByteScanner.Capacity;

    /// <returns>A text with the same beginning and the same statements, and whether its end is missing.</returns>
    public static (string Sql, bool IsTruncated) Abridge(string sql, SqlQuoting quoting)
    {
        if (sql.Length <= ByteScanner.Capacity)
        {
            return (sql, false);
        }

        var text = new StringBuilder();
        var position = 0;
        while (position < sql.Length && text.Length < MaxLength)
        {
            var (kind, end, isUnclosed) = SqlLexer.Read(sql, position, quoting);
            var token = sql.AsSpan(position..end);
            var room = Math.Max(MaxStringLength, ByteScanner.Capacity - position);
            if (kind == SqlTokenKind.String && !isUnclosed && token.Length > room && token[0] is '\'' or '"')
            {
                // The cut must not divide an escape.
                text.Append(token[0]).Append(token[1..room].TrimEnd(['\\', token[0]])).Append(token[0]);
            }
            else
            {
                text.Append(token);
            }

            position = end;
        }

        return (text.ToString(0, Math.Min(text.Length, MaxLength)), text.Length >= MaxLength);
    }
}
