namespace Armadillo.Testing.Protocols;

/// <summary>Finds where the tokens of SQL end. The PostgreSQL and MariaDB kits compile this file too.</summary>
/// <remarks>
/// See https://www.postgresql.org/docs/current/sql-syntax-lexical.html and https://dev.mysql.com/doc/refman/8.4/en/comments.html.
/// </remarks>
internal static class SqlLexer
{
    /// <summary>Returns the token that begins at a position.</summary>
    public static SqlToken Read(string sql, int start, SqlQuoting quoting)
    {
        var special = quoting == SqlQuoting.Backticks ? ReadWithBackticks(sql, start) : ReadWithDollarQuotes(sql, start);
        if (special is { } token)
        {
            return token;
        }

        if (!IsWordCharacter(sql[start]))
        {
            return new(SqlTokenKind.Symbol, start + 1);
        }

        return new(SqlTokenKind.Word, SkipWhile(sql, start, static character => IsWordCharacter(character) || character == '$'));
    }

    public static bool IsWordCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '_' or > '\x7F';

    private static SqlToken? ReadWithDollarQuotes(string sql, int start) => sql.AsSpan(start) switch
    {
        ['-', '-', ..] => new(SqlTokenKind.Comment, SkipWhile(sql, start, static character => character is not ('\r' or '\n'))),
        ['/', '*', ..] => ReadNestedComment(sql, start),
        ['\'', ..] => ReadQuoted(SqlTokenKind.String, sql, start, hasEscapes: false),
        ['E' or 'e', '\'', ..] => ReadQuoted(SqlTokenKind.String, sql, start + 1, hasEscapes: true),
        ['"', ..] => ReadQuoted(SqlTokenKind.QuotedName, sql, start, hasEscapes: false),
        ['$', ..] => ReadDollar(sql, start),
        _ => null,
    };

    private static SqlToken? ReadWithBackticks(string sql, int start) => sql.AsSpan(start) switch
    {
        ['-', '-'] or ['-', '-', <= ' ', ..] or ['#', ..] =>
            new(SqlTokenKind.Comment, SkipWhile(sql, start, static character => character != '\n')),
        ['/', '*', '!', ..] => new(SqlTokenKind.VersionMark, SkipWhile(sql, start + 3, char.IsAsciiDigit)),
        ['/', '*', 'M', '!', ..] => new(SqlTokenKind.VersionMark, SkipWhile(sql, start + 4, char.IsAsciiDigit)),
        ['/', '*', ..] => ReadThrough(SqlTokenKind.Comment, sql, start + 2, "*/"),
        ['\'' or '"', ..] => ReadQuoted(SqlTokenKind.String, sql, start, hasEscapes: true),
        ['`', ..] => ReadQuoted(SqlTokenKind.QuotedName, sql, start, hasEscapes: false),
        _ => null,
    };

    private static int SkipWhile(string sql, int position, Func<char, bool> matches)
    {
        while (position < sql.Length && matches(sql[position]))
        {
            position++;
        }

        return position;
    }

    private static SqlToken ReadThrough(SqlTokenKind kind, string sql, int position, string end)
    {
        var index = sql.IndexOf(end, position, StringComparison.Ordinal);
        return index < 0 ? new(kind, sql.Length, IsUnclosed: true) : new(kind, index + end.Length);
    }

    private static SqlToken ReadNestedComment(string sql, int start)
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

        return new(SqlTokenKind.Comment, position, IsUnclosed: depth > 0);
    }

    private static SqlToken ReadQuoted(SqlTokenKind kind, string sql, int start, bool hasEscapes)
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
                return new(kind, position + 1);
            }
        }

        return new(kind, sql.Length, IsUnclosed: true);
    }

    /// <summary>Reads a parameter such as <c>$1</c>, or a string between two equal tags such as <c>$body$</c>.</summary>
    private static SqlToken ReadDollar(string sql, int start)
    {
        var position = SkipWhile(sql, start + 1, IsWordCharacter);
        if (position == sql.Length || sql[position] != '$' || char.IsAsciiDigit(sql[start + 1]))
        {
            return new(SqlTokenKind.Parameter, position);
        }

        return ReadThrough(SqlTokenKind.String, sql, position + 1, sql[start..(position + 1)]);
    }
}

/// <param name="Kind">What it is.</param>
/// <param name="End">The position after it.</param>
/// <param name="IsUnclosed">Whether the text ends before the closing quote or the end of the comment.</param>
internal readonly record struct SqlToken(SqlTokenKind Kind, int End, bool IsUnclosed = false);

internal enum SqlTokenKind
{
    /// <summary>A keyword, a name or a number.</summary>
    Word,

    /// <summary>Any other single character, also white space.</summary>
    Symbol,
    String,
    QuotedName,
    Parameter,
    Comment,

    /// <summary>The beginning of a comment whose content MySQL or MariaDB runs, such as <c>/*!40101</c>.</summary>
    VersionMark,
}

/// <summary>How strings, names and comments are written.</summary>
internal enum SqlQuoting
{
    /// <summary>That of PostgreSQL.</summary>
    DollarQuotes,

    /// <summary>That of MySQL and MariaDB.</summary>
    Backticks,
}
