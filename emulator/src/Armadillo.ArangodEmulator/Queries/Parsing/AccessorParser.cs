using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads the attribute accesses, indexes and array operators after an operand.</summary>
internal sealed class AccessorParser(ParserState state, ExpressionParser expressions)
{
    private readonly TokenReader _tokens = state.Tokens;

    public Expression ReadAll(Expression target) => ReadAll(target, expansions: 0);

    /// <summary>
    /// The accessors after an expansion apply to each element. As in the grammar, a second expansion is nested in the first one, any
    /// further one applies to the result of the second, and a contraction applies to the result of them all.
    /// </summary>
    private Expression ReadAll(Expression target, int expansions)
    {
        while (_tokens.Current.Symbol is "." or "[")
        {
            var marker = _tokens.Current.Symbol == "[" ? _tokens.Peek(1).Symbol : "";
            if (marker is not ("*" or "?"))
            {
                target = ReadAccess(target);
            }
            else if (expansions == 0 || (expansions == 1 && _tokens.Peek(2).Symbol != marker))
            {
                target = ReadArrayOperator(target, marker, expansions);
            }
            else
            {
                break;
            }
        }

        return target;
    }

    private Expression ReadAccess(Expression target)
    {
        if (_tokens.Take("["))
        {
            var index = expressions.Read();
            _tokens.Expect("]");
            return new IndexedAccess(target, index);
        }

        _tokens.Expect(".");
        if (_tokens.Current.Kind != TokenKind.Parameter)
        {
            return new AttributeAccess(target, _tokens.ExpectName().Text);
        }

        var access = new BoundAttributeAccess(target, state.CreateParameter(_tokens.Next()));
        state.Query.BoundAttributes.Add(access);
        return access;
    }

    private Expression ReadArrayOperator(Expression source, string marker, int expansions)
    {
        _tokens.Expect("[");
        var levels = 0;
        while (_tokens.Take(marker))
        {
            levels++;
        }

        var quantifier = marker == "?" ? ReadQuantifier() : null;
        var loop = new InlineLoop(state.Scopes.CreateHidden(), Math.Min(levels, Compound.MaxDepth));
        state.Scopes.Current.Push((loop.Current, state.Scopes.Level));
        loop = loop with { Filter = _tokens.Take("FILTER") ? expressions.Read() : null };
        if (quantifier is null && _tokens.Take("LIMIT"))
        {
            var first = expressions.Read();
            loop = _tokens.Take(",") ? loop with { Offset = first, Count = expressions.Read() } : loop with { Count = first };
        }

        var projection = quantifier is null && _tokens.Take("RETURN") ? expressions.Read() : null;
        state.Scopes.Current.Pop();
        _tokens.Expect("]");
        if (quantifier is null && projection is null)
        {
            return new Expansion(source, loop, ReadAll(new VariableReference(loop.Current), expansions + 1));
        }

        // The source attaches such an accessor to a projection that it never evaluates.
        var isContraction = _tokens.Peek(1).Symbol == "*" && _tokens.Peek(2).Symbol == "*";
        if (_tokens.Current.Symbol is "." or "[" && !isContraction)
        {
            throw QueryError.Refusal("an accessor after [* RETURN …] or [? …] without parentheses", _tokens.Current.Position);
        }

        return quantifier is null ? new Expansion(source, loop, projection!) : new ArrayTest(source, quantifier, loop);
    }

    private Quantifier ReadQuantifier()
    {
        if (_tokens.Current.Symbol is "FILTER" or "]")
        {
            return new Quantifier(QuantifierKind.Any);
        }

        return expressions.ReadQuantifier() ?? new Quantifier(QuantifierKind.Exactly, expressions.Read());
    }
}
