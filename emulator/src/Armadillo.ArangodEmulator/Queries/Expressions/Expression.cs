using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

/// <summary>A node of the syntax tree that has a value for each row. A tree is used for one run of its query.</summary>
internal abstract class Expression
{
    /// <summary>arangod's limit, which also bounds the recursion of an evaluation.</summary>
    private const int MaxDepth = 500;

    private AqlValue? _constant;

    protected Expression(params IEnumerable<Expression?> operands)
    {
        foreach (var operand in operands.OfType<Expression>())
        {
            Depth = Math.Max(Depth, operand.Depth + 1);
            IsConstant &= operand.IsConstant;
            CanFail |= operand.CanFail;
        }

        if (Depth > MaxDepth)
        {
            throw QueryError.TooMuchNesting();
        }
    }

    public int Depth { get; } = 1;

    /// <summary>Whether the value is known before the query runs. It is then computed once.</summary>
    public bool IsConstant { get; protected init; } = true;

    /// <summary>Whether the evaluation can end the query with an error.</summary>
    public bool CanFail { get; protected init; }

    public AqlValue Evaluate(Row row) => IsConstant ? _constant ??= Compute(row) : Compute(row);

    protected abstract AqlValue Compute(Row row);
}
