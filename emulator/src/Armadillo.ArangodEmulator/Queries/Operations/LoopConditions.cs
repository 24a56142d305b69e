using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>What the filters after a loop demand of each of its rows.</summary>
internal sealed class LoopConditions
{
    private readonly HashSet<Variable?> _unknown;

    public LoopConditions(Variable variable, IEnumerable<Operation> following)
    {
        Variable = variable;
        _unknown = [variable];
        var isDirect = true;
        foreach (var operation in following.TakeWhile(static o => o.Outputs is not null && !o.Expressions.Any(e => e is { Writes: true })))
        {
            _unknown.UnionWith(operation.Outputs!);
            isDirect &= operation is FilterOperation { Condition.IsDeterministic: true };
            if (operation is FilterOperation filter)
            {
                Add(filter.Condition, isDirect);
            }
        }
    }

    public Variable Variable { get; }

    /// <summary>The conditions, split at AND.</summary>
    public List<Expression> All { get; } = [];

    /// <summary>Those that are checked before anything else happens to a row.</summary>
    public List<Expression> Direct { get; } = [];

    /// <summary>Returns whether an expression can be evaluated before the loop starts.</summary>
    public bool IsKnown(Expression expression) => expression.IsDeterministic && !_unknown.Overlaps(expression.Variables);

    private void Add(Expression condition, bool isDirect)
    {
        if (condition is LogicalOperation { Symbol: "AND" } both)
        {
            Add(both.Left, isDirect);
            Add(both.Right, isDirect);
            return;
        }

        All.Add(condition);
        if (isDirect)
        {
            Direct.Add(condition);
        }
    }
}
