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

    public static bool IsName(string token) => token[0] == '"' || IsWordCharacter(token[0]);

    private static string? Read(string sql, ref int position, bool hasBackslashEscapes)
    {
        var start = position;
        switch (sql.AsSpan(start))
        {
            case ['-', '-', ..]:
            case ['#', ..] when hasBackslashEscapes:
                position = SkipPast(sql, start, "\n");
                return null;
            case ['/', '*', '!', ..] when hasBackslashEscapes:
                // The server runs the content of such a comment, which begins with a version.
                position += 3;
                SkipWhile(sql, ref position, char.IsAsciiDigit);
                return null;
            case ['/', '*', ..]:
                position = hasBackslashEscapes ? SkipPast(sql, start + 2, "*/") : SkipNestedComment(sql, start);
                return null;
            case ['\'', ..]:
                position = SkipQuoted(sql, start, hasBackslashEscapes);
                return Value;
            case ['E' or 'e', '\'', ..]:
                position = SkipQuoted(sql, start + 1, hasEscapes: true);
                return Value;
            case ['"', ..] when hasBackslashEscapes:
                position = SkipQuoted(sql, start, hasEscapes: true);
                return Value;
            case ['"' or '`', ..]:
                position = SkipQuoted(sql, start, hasEscapes: false);
                return "\"" + sql[(start + 1)..position].TrimEnd(sql[start]);
            case ['$', ..] when !hasBackslashEscapes:
                position = SkipDollar(sql, start);
                return Value;
        }

        position++;
        if (!IsWordCharacter(sql[start]))
        {
            return char.IsWhiteSpace(sql[start]) ? null : sql[start..position];
        }

        SkipWhile(sql, ref position, static character => IsWordCharacter(character) || character == '$');
        return char.IsAsciiDigit(sql[start]) ? Value : sql[start..position];
    }

    private static void SkipWhile(string sql, ref int position, Func<char, bool> matches)
    {
        while (position < sql.Length && matches(sql[position]))
        {
            position++;
        }
    }

    private static int SkipPast(string sql, int start, string end)
    {
        var index = sql.IndexOf(end, start, StringComparison.Ordinal);
        return index < 0 ? sql.Length : index + end.Length;
    }

    private static int SkipNestedComment(string sql, int start)
    {
        var position = start + 2;
        var depth = 1;
        while (depth > 0 && position < sql.Length)
        {
            var change = sql.AsSpan(position) switch
            {
                ['/', '*', ..] => 1,
                ['*', '/', ..] => -1,
                _ => 0,
            };
            depth += change;
            position += change == 0 ? 1 : 2;
        }

        return position;
    }

    private static int SkipQuoted(string sql, int start, bool hasEscapes)
    {
        var quote = sql[start];
        for (var position = start + 1; position < sql.Length; position++)
        {
            var isDoubled = sql[position] == quote && position + 1 < sql.Length && sql[position + 1] == quote;
            if (isDoubled || (hasEscapes && sql[position] == '\\'))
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

    /// <summary>Skips a parameter such as <c>$1</c>, or a string between two equal tags such as <c>$body$</c>.</summary>
    private static int SkipDollar(string sql, int start)
    {
        var position = start + 1;
        SkipWhile(sql, ref position, IsWordCharacter);
        if (position == sql.Length || sql[position] != '$' || char.IsAsciiDigit(sql[start + 1]))
        {
            return position;
        }

        return SkipPast(sql, position + 1, sql[start..(position + 1)]);
    }

    private static bool IsWordCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '_' or > '\x7F';
}
