using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>What the parsers of one query share.</summary>
internal sealed class ParserState(string text)
{
    /// <summary>Parentheses add nothing to the depth of an expression, so the recursion of the parsers needs its own limit.</summary>
    private const int MaxRecursion = 2000;

    private int _recursion;

    public TokenReader Tokens { get; } = new(text);

    public Scopes Scopes { get; } = new();

    public ParsedQuery Query { get; } = new();

    /// <summary>Whether the parser is in the condition of a PRUNE, which allows less than other expressions.</summary>
    public bool IsInPrune { get; set; }

    public T Recurse<T>(Func<T> read)
    {
        if (++_recursion > MaxRecursion)
        {
            throw QueryError.TooMuchNesting();
        }

        var result = read();
        _recursion--;
        return result;
    }

    public BindParameter CreateParameter(Token token)
    {
        Query.Parameters.Add(token.Text);
        return new BindParameter(token.Text);
    }

    public CollectionReference CreateCollection(Token token, AccessKind kind)
    {
        var collection = new CollectionReference(token.Text, token.Kind == TokenKind.Parameter) { IsOperand = kind == AccessKind.Read };
        if (collection.IsParameter)
        {
            Query.Parameters.Add(token.Text);
        }

        Query.Collections.Add(new CollectionUse(collection, kind));
        return collection;
    }

    /// <summary>Reads a collection after WITH or in a traversal, where a parameter needs no second @.</summary>
    public CollectionReference ReadDeclaredCollection()
    {
        if (Tokens.Current.Kind is not (TokenKind.Name or TokenKind.Parameter))
        {
            throw Tokens.Unexpected();
        }

        return CreateCollection(Tokens.Next(), AccessKind.Declaration);
    }
}
