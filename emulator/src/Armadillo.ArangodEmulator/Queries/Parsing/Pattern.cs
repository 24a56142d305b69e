using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>The target of an assignment: a name, or brackets that take an array or an object apart.</summary>
/// <param name="Name">Null for brackets.</param>
/// <param name="Parts">What stands in the brackets, each with the way to its value.</param>
internal sealed record Pattern(Token? Name, IReadOnlyList<(Func<Expression, Expression> Access, Pattern Target)> Parts)
{
    public static Pattern Read(ParserState state) => state.Recurse(() =>
    {
        if (state.Tokens.Take("["))
        {
            return ReadArray(state);
        }

        if (state.Tokens.Take("{"))
        {
            return new Pattern(null, state.Tokens.ReadUntil("}", () => ReadAttribute(state)));
        }

        return new Pattern(state.Tokens.ExpectName(), []);
    });

    /// <summary>Declares the variables, and returns the operations that set them.</summary>
    public List<LetOperation> Assign(Expression value, Scopes scopes)
    {
        var variable = Name is { } name ? scopes.Declare(name) : scopes.CreateHidden();
        variable.IsConstant = value.IsConstant;
        List<LetOperation> operations = [new LetOperation(variable, value)];
        foreach (var (access, target) in Parts)
        {
            operations.AddRange(target.Assign(access(new VariableReference(variable)), scopes));
        }

        return operations;
    }

    private static Pattern ReadArray(ParserState state)
    {
        var targets = state.Tokens.ReadList(() => state.Tokens.Current.Symbol is "," or "]" ? null : Read(state));
        state.Tokens.Expect("]");
        var parts = new List<(Func<Expression, Expression>, Pattern)>();
        foreach (var (position, target) in targets.Index().Where(static entry => entry.Item is not null))
        {
            parts.Add((array => new ElementAccess(array, position), target!));
        }

        return new Pattern(null, parts);
    }

    private static (Func<Expression, Expression> Access, Pattern Target) ReadAttribute(ParserState state)
    {
        var isQuoted = state.Tokens.Current.Kind == TokenKind.String && state.Tokens.Peek(1).Symbol == ":";
        var name = isQuoted ? state.Tokens.Next() : state.Tokens.ExpectName();
        return (source => new AttributeAccess(source, name.Text), state.Tokens.Take(":") ? Read(state) : new Pattern(name, []));
    }
}
