using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>The tokens of a query, with look-ahead.</summary>
internal sealed class TokenReader(string query)
{
    private readonly Lexer _lexer = new(query);
    private readonly List<Token> _ahead = [];

    public Token Current => Peek(0);

    public Token Peek(int distance)
    {
        while (_ahead.Count <= distance)
        {
            _ahead.Add(_lexer.Read());
        }

        return _ahead[distance];
    }

    public Token Next()
    {
        var token = Current;
        _ahead.RemoveAt(0);
        return token;
    }

    public bool Take(string symbol) => TakeIf(Current.Symbol == symbol);

    /// <summary>Takes a word that is a keyword only in its context.</summary>
    public bool TakeWord(string word) => TakeIf(Current.IsWord(word));

    public void Expect(string symbol)
    {
        if (!Take(symbol))
        {
            throw Unexpected();
        }
    }

    public Token ExpectName() => Current.Kind == TokenKind.Name ? Next() : throw Unexpected("identifier");

    /// <summary>Reads one or more items with commas between them.</summary>
    public List<T> ReadList<T>(Func<T> read)
    {
        List<T> items = [read()];
        while (Take(","))
        {
            items.Add(read());
        }

        return items;
    }

    /// <summary>Reads items up to a closing bracket. A comma may follow the last one.</summary>
    public List<T> ReadUntil<T>(string bracket, Func<T> read)
    {
        var items = new List<T>();
        while (!Take(bracket))
        {
            items.Add(read());
            if (Current.Symbol != bracket)
            {
                Expect(",");
            }
        }

        return items;
    }

    public QueryError Unexpected(string? expected = null)
    {
        var hint = expected is null ? "" : $", expecting {expected}";
        return QueryError.Syntax($"syntax error, unexpected {Current.Description}{hint}", Current.Position);
    }

    private bool TakeIf(bool condition)
    {
        if (condition)
        {
            Next();
        }

        return condition;
    }
}
