using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

internal enum TokenKind
{
    /// <summary>A reserved word in capitals, an operator or punctuation.</summary>
    Symbol,
    Name,
    String,
    Number,

    /// <summary>A bind parameter without its first @. One for a collection keeps the second.</summary>
    Parameter,
    End,
}

internal readonly record struct Token(TokenKind Kind, string Text, SourcePosition Position)
{
    public AqlValue Number { get; init; }

    /// <summary>The text of a symbol; otherwise empty.</summary>
    public string Symbol => Kind == TokenKind.Symbol ? Text : "";

    public bool IsCollectionParameter => Kind == TokenKind.Parameter && Text.StartsWith('@');

    /// <summary>The name of the token in arangod's syntax errors.</summary>
    public string Description => Kind switch
    {
        TokenKind.Name => "identifier",
        TokenKind.String => "quoted string",
        TokenKind.Number => Text.All(char.IsAsciiDigit) ? "integer number" : "number",
        TokenKind.Parameter => IsCollectionParameter ? "bind data source parameter" : "bind parameter",
        TokenKind.End => "end of query string",
        _ => DescribeSymbol(),
    };

    /// <summary>Returns whether this is a word that is a keyword only in its context, such as OPTIONS.</summary>
    public bool IsWord(string word) => Kind == TokenKind.Name && Text.Equals(word, StringComparison.OrdinalIgnoreCase);

    private string DescribeSymbol() => Text switch
    {
        "FOR" or "LET" or "FILTER" or "RETURN" or "COLLECT" or "SORT" or "LIMIT" or "WINDOW" => $"{Text} declaration",
        "INSERT" or "UPDATE" or "REPLACE" or "REMOVE" or "UPSERT" => $"{Text} command",
        "NULL" or "TRUE" or "FALSE" => Text.ToLowerInvariant(),
        "NOT" or "AND" or "OR" or "LIKE" => $"{Text.ToLowerInvariant()} operator",
        "OUTBOUND" or "INBOUND" or "ANY" or "ALL" or "NONE" or "AT LEAST" => $"{Text.ToLowerInvariant()} modifier",
        "DISTINCT" => "DISTINCT modifier",
        "=" => "assignment",
        "==" or "!=" or "<" or "<=" or ">" or ">=" or "=~" or "!~" or "+" or "-" or "*" or "/" or "%" => $"{Text} operator",
        _ => char.IsAsciiLetter(Text[0]) ? $"{Text} keyword" : Text,
    };
}
