using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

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
    public static List<SqlStatement> Split(string sql)
    {
        var statements = new List<SqlStatement>();
        var code = new StringBuilder();
        var strings = new List<string>();
        var (start, position) = (0, 0);
        while (position < sql.Length)
        {
            var (kind, end, _) = SqlLexer.Read(sql, position, SqlQuoting.DollarQuotes);
            if (kind == SqlTokenKind.Comment)
            {
                code.Append(' ');
                position = end;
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
                var token = sql.AsSpan(position..end);
                if (ReadString(token) is { } content)
                {
                    strings.Add(content);
                    token = "''";
                }

                code.Append(token);
                position = end;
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
}
