using System.Text;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>A keyword, a name, a symbol or a whole value of an SQL statement.</summary>
/// <param name="Word">The token as <see cref="SqlTokens"/> spells it. Every value is <see cref="SqlTokens.Value"/>.</param>
/// <param name="Start">Its position in the text.</param>
/// <param name="End">The position after it.</param>
internal sealed record SqlTerm(string Word, int Start, int End)
{
    public StatementValue? Value { get; init; }

    public bool IsParameter { get; init; }

    public bool IsName => SqlTokens.IsName(Word);

    /// <summary>The word without the mark of a quoted name.</summary>
    public string Name => Word.TrimStart('"');

    /// <summary>By how much the term changes the depth of parentheses and brackets.</summary>
    public int Nesting => Word switch
    {
        "(" or "[" => 1,
        ")" or "]" => -1,
        _ => 0,
    };

    public bool Is(string keyword) => Word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    public bool IsAny(params ReadOnlySpan<string> keywords) => keywords.Contains(Word, StringComparer.OrdinalIgnoreCase);
}

/// <summary>Turns the tokens of an SQL text into terms, so that a value is the same whether it is a literal or a parameter.</summary>
/// <param name="sql">The text.</param>
/// <param name="dialect">The dialect of the server.</param>
/// <param name="parameters">The values of its placeholders.</param>
internal sealed class SqlTerms(string sql, SqlDialect dialect, SqlParameters parameters)
{
    /// <summary>Returns the terms of one statement. Call it for the statements in their order.</summary>
    /// <param name="tokens">The tokens of the statement.</param>
    /// <param name="positions">Where each of them is.</param>
    public List<SqlTerm> Read(List<string> tokens, List<Range> positions)
    {
        // With the mode ANSI_QUOTES, double quotes enclose names in both dialects. No string can stand where a table does.
        var hasAnsiQuotes = dialect.HasDoubleQuotedStrings && Enumerable.Range(1, tokens.Count - 1).Any(index =>
            sql[positions[index].Start] == '"' && tokens[index - 1].ToUpperInvariant() is "FROM" or "JOIN" or "INTO" or "UPDATE");
        var terms = new List<SqlTerm>();
        foreach (var (token, position) in tokens.Zip(positions))
        {
            var term = new SqlTerm(token, position.Start.Value, position.End.Value);
            if (token == "`" || (terms.Count > 0 && term.Start < terms[^1].End))
            {
                continue;
            }

            if (hasAnsiQuotes && sql[term.Start] == '"')
            {
                terms.Add(term with { Word = sql[position].TrimEnd('"').PadLeft(1, '"') });
            }
            else if (token == SqlTokens.Value)
            {
                terms.Add(ReadValue(term, terms));
            }
            else if (term.IsAny("TRUE", "FALSE", "NULL"))
            {
                terms.Add(term with { Word = SqlTokens.Value, Value = Normalize(new StatementValue(token)) });
            }
            else
            {
                terms.Add(term);
            }
        }

        return terms;
    }

    private static string Unescape(ReadOnlySpan<char> content, char quote, bool hasEscapes)
    {
        var text = new StringBuilder(content.Length);
        for (var index = 0; index < content.Length; index++)
        {
            var isEscape = hasEscapes && content[index] == '\\';
            if ((isEscape || content[index] == quote) && index + 1 < content.Length)
            {
                index++;
            }

            text.Append((isEscape, content[index]) switch
            {
                (true, '0') => '\0',
                (true, 'b') => '\b',
                (true, 'n') => '\n',
                (true, 'r') => '\r',
                (true, 't') => '\t',
                (_, var character) => character,
            });
        }

        return text.ToString();
    }

    /// <summary>Returns whether a minus after a term subtracts, and so is no sign.</summary>
    private static bool EndsOperand(SqlTerm term) => term.Value is not null || term.Nesting < 0
        || (term.IsName && !term.IsAny("SELECT", "WHERE", "AND", "OR", "NOT", "WHEN", "THEN", "ELSE", "BETWEEN"));

    /// <summary>Reads the value that a token belongs to, and removes the earlier terms that turn out to be part of it.</summary>
    private SqlTerm ReadValue(SqlTerm term, List<SqlTerm> earlier)
    {
        if (parameters.Find(sql.AsSpan(term.Start..term.End)) is { } parameter)
        {
            return term with { Value = Normalize(parameter), IsParameter = true };
        }

        if (char.IsAsciiDigit(sql[term.Start]))
        {
            return ReadNumber(term, earlier);
        }

        var token = SqlLexer.Read(sql, term.Start, dialect.Quoting);
        if (token.Kind != SqlTokenKind.String)
        {
            return term with { Value = StatementValue.Unknown };
        }

        term = term with { Value = ReadString(sql.AsSpan(term.Start..term.End), token.IsUnclosed) };
        if (earlier is [.., var prefix] && prefix.End == term.Start && (prefix.IsAny("N", "X", "B") || prefix.Word[0] == '_'))
        {
            earlier.RemoveAt(earlier.Count - 1);
            return term with { Start = prefix.Start };
        }

        return term;
    }

    private StatementValue ReadString(ReadOnlySpan<char> literal, bool isUnclosed)
    {
        if (literal[0] == '$')
        {
            var tagLength = literal[1..].IndexOf('$') + 2;
            return new StatementValue(literal[tagLength..^(isUnclosed ? 0 : tagLength)].ToString()) { IsString = true };
        }

        var quoted = literal.TrimStart("Ee");
        var content = quoted[1..^(isUnclosed ? 0 : 1)];
        var text = Unescape(content, quoted[0], hasEscapes: dialect.HasBackslashEscapes || quoted.Length < literal.Length);
        return new StatementValue(text) { IsString = true, Escaped = text.Length == content.Length ? null : content.ToString() };
    }

    /// <summary>The lexer divides a number at its sign, its point and the sign of its exponent.</summary>
    private SqlTerm ReadNumber(SqlTerm term, List<SqlTerm> earlier)
    {
        var (start, end) = (term.Start, term.End);
        while (end < sql.Length
            && (char.IsAsciiLetterOrDigit(sql[end]) || sql.AsSpan(end - 1) is [_, '.', ..] or ['e' or 'E', '+' or '-', ..]))
        {
            end++;
        }

        var text = sql[start..end];
        if (earlier is [.., { Word: "." } point] && point.End == start)
        {
            (text, start) = ($"0.{text}", point.Start);
            earlier.RemoveAt(earlier.Count - 1);
        }

        if (earlier is [.., var before, { Word: "-" } sign] && !EndsOperand(before))
        {
            (text, start) = ($"-{text}", sign.Start);
            earlier.RemoveAt(earlier.Count - 1);
        }

        return new SqlTerm(SqlTokens.Value, start, end) { Value = Normalize(new StatementValue(text)) };
    }

    private StatementValue Normalize(StatementValue value)
    {
        if (value is not { IsString: false, Text: { } text })
        {
            return value;
        }

        var normal = text.ToUpperInvariant() switch
        {
            "TRUE" => dialect.HasBooleanType ? "true" : "1",
            "FALSE" => dialect.HasBooleanType ? "false" : "0",
            "NULL" => "NULL",
            var number when number.Contains('.', StringComparison.Ordinal) && !number.Contains('E', StringComparison.Ordinal) =>
                number.TrimEnd('0').TrimEnd('.'),
            _ => text,
        };
        return value with { Text = normal };
    }
}
