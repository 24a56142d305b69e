using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>One statement of the text that a client sends.</summary>
/// <param name="Text">The statement as it was sent, without its semicolon.</param>
/// <param name="Code">The same without comments and surrounding white space, and with <c>''</c> in place of each string.</param>
/// <param name="Strings">The contents of its strings, which include the body of a block or a function.</param>
internal sealed record SqlStatement(string Text, string Code, IReadOnlyList<string> Strings)
{
    /// <summary>For regular expressions that look at SQL.</summary>
    public const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Splits a text at the semicolons outside of comments and quotes. Joining the parts with semicolons gives the text.</summary>
    /// <remarks>See https://www.postgresql.org/docs/current/sql-syntax-lexical.html.</remarks>
    public static List<SqlStatement> Split(string sql)
    {
        var statements = new List<SqlStatement>();
        var code = new StringBuilder();
        var strings = new List<string>();
        var (start, position) = (0, 0);
        while (position < sql.Length)
        {
            var commentEnd = SkipComment(sql, position);
            if (commentEnd > position)
            {
                code.Append(' ');
                position = commentEnd;
            }
            else if (sql[position] == ';')
            {
                statements.Add(new SqlStatement(sql[start..position], code.ToString().Trim(), strings));
                code.Clear();
                strings = [];
                start = ++position;
            }
            else
            {
                var tokenEnd = SkipToken(sql, position);
                var token = sql.AsSpan(position..tokenEnd);
                if (ReadString(token) is { } content)
                {
                    strings.Add(content);
                    token = "''";
                }

                code.Append(token);
                position = tokenEnd;
            }
        }

        statements.Add(new SqlStatement(sql[start..], code.ToString().Trim(), strings));
        return statements;
    }

    /// <returns>The content of a string; null for any other token.</returns>
    private static string? ReadString(ReadOnlySpan<char> token)
    {
        switch (token)
        {
            case ['\'', .. var content, '\'']:
                return content.ToString().Replace("''", "'", StringComparison.Ordinal);
            case ['E' or 'e', '\'', .. var content, '\'']:
                return content.ToString().Replace("''", "'", StringComparison.Ordinal).Replace(@"\'", "'", StringComparison.Ordinal)
                    .Replace(@"\n", "\n", StringComparison.Ordinal);
            case ['$', .. var rest, '$']:
                var tagLength = rest.IndexOf('$') + 2;
                return tagLength > 1 && token.Length >= 2 * tagLength ? token[tagLength..^tagLength].ToString() : null;
            default:
                return null;
        }
    }

    /// <returns>The position after the comment; <paramref name="start"/> when none begins there.</returns>
    private static int SkipComment(string sql, int start)
    {
        if (sql.AsSpan(start) is ['-', '-', ..])
        {
            var length = sql.AsSpan(start).IndexOfAny('\r', '\n');
            return length < 0 ? sql.Length : start + length;
        }

        // Block comments nest.
        var (position, depth) = (start, 0);
        while (position < sql.Length)
        {
            if (sql.AsSpan(position) is ['/', '*', ..])
            {
                (position, depth) = (position + 2, depth + 1);
            }
            else if (depth == 0)
            {
                break;
            }
            else if (sql.AsSpan(position) is ['*', '/', ..])
            {
                (position, depth) = (position + 2, depth - 1);
            }
            else
            {
                position++;
            }
        }

        return position;
    }

    private static int SkipToken(string sql, int start)
    {
        switch (sql.AsSpan(start))
        {
            case ['\'' or '"', ..]:
                return SkipQuoted(sql, start, hasEscapes: false);
            case ['E' or 'e', '\'', ..]:
                return SkipQuoted(sql, start + 1, hasEscapes: true);
            case ['$', ..]:
                return SkipDollarQuoted(sql, start);
        }

        var position = start + 1;
        while (IsWordCharacter(sql[start]) && position < sql.Length && (IsWordCharacter(sql[position]) || sql[position] == '$'))
        {
            position++;
        }

        return position;
    }

    private static int SkipQuoted(string sql, int start, bool hasEscapes)
    {
        var quote = sql[start];
        for (var position = start + 1; position < sql.Length; position++)
        {
            var isDoubledQuote = sql[position] == quote && position + 1 < sql.Length && sql[position + 1] == quote;
            if (isDoubledQuote || (hasEscapes && sql[position] == '\\'))
            {
                position++;
            }
            else if (sql[position] == quote)
            {
                return position + 1;
            }
        }

        return sql.Length;
    }

    private static int SkipDollarQuoted(string sql, int start)
    {
        var position = start + 1;
        while (position < sql.Length && IsWordCharacter(sql[position]))
        {
            position++;
        }

        // A parameter such as $1.
        if (position == sql.Length || sql[position] != '$' || char.IsAsciiDigit(sql[start + 1]))
        {
            return position;
        }

        var tag = sql[start..(position + 1)];
        var closingTag = sql.IndexOf(tag, position + 1, StringComparison.Ordinal);
        return closingTag < 0 ? sql.Length : closingTag + tag.Length;
    }

    private static bool IsWordCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '_' or > '\x7F';
}
