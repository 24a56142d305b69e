using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Functions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads one COLLECT.</summary>
internal sealed class CollectParser(ParserState state, ExpressionParser expressions)
{
    private readonly TokenReader _tokens = state.Tokens;
    private readonly List<Variable> _declared = [];

    public CollectOperation Read()
    {
        _tokens.Expect("COLLECT");
        var collectable = state.Scopes.Collectable.ToList();
        var keys = _tokens.Current.Symbol is "WITH" or "AGGREGATE" ? [] : _tokens.ReadList(ReadKey);
        var aggregates = _tokens.Take("AGGREGATE") ? _tokens.ReadList(ReadAggregate) : [];
        (Token Name, string Function, Expression? Value)? into = null;
        if (aggregates.Count == 0 && _tokens.Take("WITH"))
        {
            into = (ReadCountName(), "COUNT", null);
        }
        else if (_tokens.Take("INTO"))
        {
            into = (_tokens.ExpectName(), "PUSH", ReadGroupMember(collectable, allowsKeep: aggregates.Count == 0));
        }

        // The variable after INTO may have the name of one that the COLLECT hides.
        state.Scopes.FinishCollect(_declared);
        if (into is var (name, function, value))
        {
            aggregates.Add(new Aggregate(state.Scopes.Declare(name), Aggregator.Find(function)!, value));
        }

        return new CollectOperation(keys, aggregates, expressions.ReadOptions("COLLECT"));
    }

    private Variable Declare(Token name)
    {
        var variable = state.Scopes.Declare(name);
        state.Scopes.Pending.Add(variable);
        _declared.Add(variable);
        return variable;
    }

    private GroupKey ReadKey()
    {
        var name = _tokens.ExpectName();
        _tokens.Expect("=");
        var value = expressions.Read();
        return new GroupKey(Declare(name), value);
    }

    private Aggregate ReadAggregate()
    {
        var name = _tokens.ExpectName();
        _tokens.Expect("=");
        var call = _tokens.ExpectName();
        var function = call.Text.ToUpperInvariant();
        var arguments = expressions.ReadArguments();
        if (Aggregator.Find(function) is not { } create)
        {
            var isKnown = FunctionTable.Find(function) is not null || FunctionTable.Missing(function).IsRefusal;
            throw isKnown ? QueryError.Syntax("unknown aggregate function used", call.Position, 1574) : FunctionTable.Missing(function);
        }

        AqlFunction.CheckArgumentCount(function, arguments.Count, function is "LENGTH" or "COUNT" ? 0 : 1, 1);
        return new Aggregate(Declare(name), create, arguments.FirstOrDefault());
    }

    private Token ReadCountName()
    {
        if (!_tokens.TakeWord("COUNT"))
        {
            throw _tokens.Unexpected("'COUNT'");
        }

        _tokens.Expect("INTO");
        return _tokens.ExpectName();
    }

    /// <summary>Reads what INTO keeps of each row.</summary>
    private Expression ReadGroupMember(List<Variable> collectable, bool allowsKeep)
    {
        if (_tokens.Take("="))
        {
            return expressions.Read();
        }

        var kept = allowsKeep && _tokens.TakeWord("KEEP") ? _tokens.ReadList(ReadKept) : collectable;
        return new ObjectLiteral(
            [.. kept.Select(static variable => new ObjectMember(new Literal(variable.Name), new VariableReference(variable)))]);
    }

    private Variable ReadKept()
    {
        var name = _tokens.ExpectName();
        return state.Scopes.Find(name) ?? throw QueryError.Syntax($"use of unknown variable '{name.Text}' for KEEP", name.Position);
    }
}
