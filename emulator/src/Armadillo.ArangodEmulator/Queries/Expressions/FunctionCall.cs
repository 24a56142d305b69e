using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Functions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Strings;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

internal sealed class FunctionCall : Expression
{
    private readonly AqlFunction _function;
    private readonly SourcePosition _position;

    public FunctionCall(string name, AqlFunction function, IReadOnlyList<Expression> arguments, SourcePosition position)
        : base(arguments)
    {
        Name = name;
        Arguments = arguments;
        _function = function;
        _position = position;
        IsConstant &= function.IsDeterministic;
        IsDeterministic &= function.IsDeterministic;
        CanFail |= !FunctionTable.NeverFails(name);
    }

    /// <summary>In capitals.</summary>
    public string Name { get; }

    public IReadOnlyList<Expression> Arguments { get; }

    protected override AqlValue Compute(Row row)
    {
        var values = new AqlValue[Arguments.Count];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = Arguments[i].Evaluate(row);
        }

        try
        {
            return _function.Run(new Call(Name, values, row.Context));
        }
        catch (QueryError e)
        {
            e.Position ??= _position;
            throw;
        }
        catch (RegexMatchTimeoutException)
        {
            throw QueryError.Refusal($"a regular expression that takes more than {AqlRegex.MatchTimeout.Seconds} seconds", _position);
        }
    }
}
