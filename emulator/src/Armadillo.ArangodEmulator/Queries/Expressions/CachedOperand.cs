using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

/// <summary>Keeps the value of an expression while its variables stay the same, so that the array after IN is built once.</summary>
internal sealed class CachedOperand(Expression expression)
{
    private readonly Variable[] _variables = [.. expression.Variables];
    private AqlValue[]? _inputs;
    private AqlValue _value;

    public AqlValue Evaluate(Row row)
    {
        if (!expression.IsDeterministic || !IsCurrent(row))
        {
            _value = expression.Evaluate(row);
            _inputs = Array.ConvertAll(_variables, variable => row[variable]);
        }

        return _value;
    }

    private bool IsCurrent(Row row)
    {
        for (var i = 0; i < _inputs?.Length; i++)
        {
            var now = row[_variables[i]];
            if (now.Type != _inputs[i].Type || now.Number != _inputs[i].Number || !now.SharesContentWith(_inputs[i]))
            {
                return false;
            }
        }

        return _inputs is not null;
    }
}
