using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Functions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads what stands between operators: literals, names, calls and subqueries.</summary>
internal sealed class OperandParser(ParserState state, ExpressionParser expressions, Func<QueryBlock> readBlock)
{
    private readonly TokenReader _tokens = state.Tokens;
    private readonly AccessorParser _accessors = new(state, expressions);

    public Expression Read()
    {
        // The grammar allows no accessor after a literal string or number.
        return ReadLiteral() ?? _accessors.ReadAll(ReadReference());
    }

    public Expression? ReadSimpleValue() =>
        _tokens.Current is { Kind: TokenKind.Parameter, IsCollectionParameter: false }
            ? state.CreateParameter(_tokens.Next())
            : ReadLiteral();

    public ObjectLiteral ReadObject()
    {
        _tokens.Expect("{");
        return new ObjectLiteral(_tokens.ReadUntil("}", ReadMember));
    }

    public List<Expression> ReadArguments()
    {
        _tokens.Expect("(");
        var arguments = _tokens.Current.Symbol == ")" ? [] : _tokens.ReadList(ReadExpressionOrSubquery);
        _tokens.Expect(")");
        return arguments;
    }

    public FunctionCall CreateCall(string name, List<Expression> arguments, SourcePosition position)
    {
        var countsCollection = name is "LENGTH" or "COUNT" && arguments is [CollectionReference];
        if (countsCollection)
        {
            name = "COLLECTION_COUNT";
        }

        var function = FunctionTable.Find(name) ?? Substitute(FunctionTable.Missing(name, position));
        function.CheckArgumentCount(name, arguments.Count);
        foreach (var collection in arguments.Take(function.CollectionArguments).OfType<CollectionReference>())
        {
            collection.IsOperand = false;
        }

        // arangod checks this before it replaces LENGTH.
        if (function.ReadsDocuments && !countsCollection)
        {
            state.Query.NoteDynamicRead($"function {name}");
        }

        if (function.NeedsCoordinator && state.IsInPrune)
        {
            throw QueryError.Syntax("PRUNE expression contains a function that cannot be used on DB-Servers", position);
        }

        return new FunctionCall(name, function, arguments, position);
    }

    /// <summary>Lets the parser continue after a function that is not emulated, so that it still finds errors in the syntax.</summary>
    private AqlFunction Substitute(QueryError missing)
    {
        if (!missing.IsRefusal)
        {
            throw missing;
        }

        state.Query.DeferredError ??= missing;
        return new AqlFunction(0, AqlFunction.Many, _ => throw missing);
    }

    private Literal? ReadLiteral()
    {
        var token = _tokens.Current;
        var literal = token switch
        {
            { Kind: TokenKind.String } => new Literal(token.Text),
            { Kind: TokenKind.Number } => new Literal(token.Number),
            { Symbol: "NULL" } => new Literal(AqlValue.Null),
            { Symbol: "TRUE" or "FALSE" } => new Literal(token.Symbol == "TRUE"),
            _ => null,
        };
        if (literal is not null)
        {
            _tokens.Next();
        }

        return literal;
    }

    private Expression ReadReference()
    {
        var token = _tokens.Current;
        switch (token)
        {
            case { Kind: TokenKind.Name } or { Symbol: "LIKE" } when _tokens.Peek(1).Symbol is "(" or "::":
                return ReadCall();
            case { Kind: TokenKind.Name } when state.Scopes.Find(token) is { } variable:
                _tokens.Next();
                return new VariableReference(variable);
            case { Kind: TokenKind.Name } or { IsCollectionParameter: true }:
                return state.CreateCollection(_tokens.Next(), AccessKind.Read);
            case { Kind: TokenKind.Parameter }:
                return state.CreateParameter(_tokens.Next());
            case { Symbol: "{" }:
                return ReadObject();
            case { Symbol: "[" }:
                _tokens.Next();
                return new ArrayLiteral(_tokens.ReadUntil("]", expressions.Read));
            default:
                _tokens.Expect("(");
                var inner = ReadExpressionOrSubquery();
                _tokens.Expect(")");
                return inner;
        }
    }

    private FunctionCall ReadCall()
    {
        var first = _tokens.Next();
        var name = first.Text;
        while (_tokens.Take("::"))
        {
            name += "::" + _tokens.ExpectName().Text;
        }

        return CreateCall(name.ToUpperInvariant(), ReadArguments(), first.Position);
    }

    private Expression ReadExpressionOrSubquery()
    {
        if (_tokens.Current.Symbol is not ("FOR" or "LET" or "FILTER" or "SORT" or "LIMIT" or "COLLECT" or "WINDOW" or "RETURN"
            or "INSERT" or "UPDATE" or "REPLACE" or "REMOVE" or "UPSERT"))
        {
            return expressions.Read();
        }

        if (state.IsInPrune)
        {
            throw QueryError.Syntax("PRUNE condition must not use a subquery", _tokens.Current.Position);
        }

        state.Scopes.EnterSubquery();
        var block = readBlock();
        state.Scopes.LeaveSubquery();
        return new Subquery(block);
    }

    private ObjectMember ReadMember()
    {
        var token = _tokens.Current;
        if (token.Kind == TokenKind.Name && _tokens.Peek(1).Symbol is "," or "}")
        {
            var variable = state.Scopes.Find(_tokens.Next())
                ?? throw QueryError.Syntax($"use of unknown variable '{token.Text}' in object literal", token.Position, 1512);
            return new ObjectMember(new Literal(token.Text), new VariableReference(variable));
        }

        var name = ReadMemberName();
        _tokens.Expect(":");
        return new ObjectMember(name, expressions.Read());
    }

    private Expression ReadMemberName()
    {
        if (_tokens.Current.Kind is TokenKind.Name or TokenKind.String)
        {
            return new Literal(_tokens.Next().Text);
        }

        if (_tokens.Current is { Kind: TokenKind.Parameter, IsCollectionParameter: false })
        {
            return state.CreateParameter(_tokens.Next());
        }

        _tokens.Expect("[");
        var name = expressions.Read();
        _tokens.Expect("]");
        return name;
    }
}
