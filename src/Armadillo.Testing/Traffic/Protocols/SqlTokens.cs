using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Splits SQL into words and symbols. Comments are dropped, and each string, number and parameter becomes <c>?</c>.</summary>
internal static class SqlTokens
{
    public const string Value = "?";

    /// <summary>Returns the tokens of each statement that has any. A quoted name keeps a leading double quote.</summary>
    /// <param name="sql">The text.</param>
    /// <param name="dialect">The dialect of the server.</param>
    /// <param name="keepsStrings">Whether a string becomes a token for <see cref="GetText"/> instead.</param>
    /// <param name="positions">Gets the position of each token in the text.</param>
    public static List<List<string>> Split(string sql, SqlDialect dialect, bool keepsStrings = false, List<Range>? positions = null)
    {
        List<List<string>> statements = [[]];
        var position = 0;
        while (position < sql.Length)
        {
            var start = position;
            var token = Read(sql, ref position, dialect, keepsStrings);
            if (token == ";")
            {
                statements.Add([]);
            }
            else if (token is not null)
            {
                statements[^1].Add(token);
                positions?.Add(start..position);
            }
        }

        statements.RemoveAll(tokens => tokens.Count == 0);
        return statements;
    }

    public static bool IsName(string token) => token[0] == '"' || SqlLexer.IsWordCharacter(token[0]);

    /// <summary>Returns the content of a string that was kept; null for another token.</summary>
    public static string? GetText(string token) => token[0] == '\'' ? token[1..] : null;

    public static string HideString(string token) => token[0] == '\'' ? Value : token;

    private static string Unquote(string literal, bool isUnclosed)
    {
        var quoted = literal.TrimStart('E', 'e');
        var quote = quoted[0] == '$' ? quoted[..(quoted.IndexOf('$', 1) + 1)] : quoted[..1];
        var text = quoted[quote.Length..^(isUnclosed ? 0 : quote.Length)];
        return quote.Length == 1 ? text.Replace(quote + quote, quote, StringComparison.Ordinal) : text;
    }

    private static string? Read(string sql, ref int position, SqlDialect dialect, bool keepsStrings)
    {
        var start = position;
        (var kind, position, var isUnclosed) = SqlLexer.Read(sql, start, dialect.Quoting);
        return kind switch
        {
            SqlTokenKind.Comment or SqlTokenKind.VersionMark => null,
            SqlTokenKind.String when keepsStrings => "'" + Unquote(sql[start..position], isUnclosed),
            SqlTokenKind.String or SqlTokenKind.Parameter => Value,
            SqlTokenKind.QuotedName => "\"" + sql[(start + 1)..position].TrimEnd(sql[start]),
            SqlTokenKind.Word when char.IsAsciiDigit(sql[start]) => Value,
            SqlTokenKind.Symbol when char.IsWhiteSpace(sql[start]) => null,
            _ => sql[start..position],
        };
    }
}
