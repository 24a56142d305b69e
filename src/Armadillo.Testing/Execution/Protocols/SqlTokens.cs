namespace Armadillo.Testing.Protocols;

/// <summary>Splits SQL into words and symbols. Comments are dropped, and each string, number and parameter becomes <c>?</c>.</summary>
internal static class SqlTokens
{
    public const string Value = "?";

    /// <summary>Returns the tokens of each statement that has any. A quoted name keeps a leading double quote.</summary>
    /// <param name="sql">The text.</param>
    /// <param name="hasBackslashEscapes">Whether it is the dialect with backslashes in strings and <c>#</c> comments.</param>
    public static List<List<string>> Split(string sql, bool hasBackslashEscapes)
    {
        List<List<string>> statements = [[]];
        var position = 0;
        while (position < sql.Length)
        {
            var token = Read(sql, ref position, hasBackslashEscapes);
            if (token == ";")
            {
                statements.Add([]);
            }
            else if (token is not null)
            {
                statements[^1].Add(token);
            }
        }

        statements.RemoveAll(tokens => tokens.Count == 0);
        return statements;
    }

    public static bool IsName(string token) => token[0] == '"' || SqlLexer.IsWordCharacter(token[0]);

    private static string? Read(string sql, ref int position, bool hasBackslashEscapes)
    {
        var start = position;
        (var kind, position, _) = SqlLexer.Read(sql, start, hasBackslashEscapes ? SqlDialect.Backticks : SqlDialect.DollarQuotes);
        return kind switch
        {
            SqlTokenKind.Comment or SqlTokenKind.VersionMark => null,
            SqlTokenKind.String or SqlTokenKind.Parameter => Value,
            SqlTokenKind.QuotedName => "\"" + sql[(start + 1)..position].TrimEnd(sql[start]),
            SqlTokenKind.Word when char.IsAsciiDigit(sql[start]) => Value,
            SqlTokenKind.Symbol when char.IsWhiteSpace(sql[start]) => null,
            _ => sql[start..position],
        };
    }
}
