using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

/// <summary>A node of the syntax tree that has a value for each row. A tree is used for one run of its query.</summary>
internal abstract class Expression
{
    /// <summary>arangod's limit, which also bounds the recursion of an evaluation.</summary>
    private const int MaxDepth = 500;

    private readonly List<Expression> _operands;
    private AqlValue? _constant;

    protected Expression(params IEnumerable<Expression?> operands)
    {
        _operands = [.. operands.OfType<Expression>()];
        foreach (var operand in _operands)
        {
            Depth = Math.Max(Depth, operand.Depth + 1);
            IsConstant &= operand.IsConstant;
            IsDeterministic &= operand.IsDeterministic;
            HasSubquery |= operand.HasSubquery;
            Writes |= operand.Writes;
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

    /// <summary>Whether the same variables give the same value, without any other effect.</summary>
    public bool IsDeterministic { get; protected init; } = true;

    public bool HasSubquery { get; protected init; }

    public bool Writes { get; protected init; }

    /// <summary>The variables that it reads, including those that it declares itself.</summary>
    public virtual IReadOnlyList<Variable> Variables => field ??= [.. _operands.SelectMany(static operand => operand.Variables).Distinct()];

    public AqlValue Evaluate(Row row) => IsConstant ? _constant ??= Compute(row) : Compute(row);

    /// <summary>Evaluates it ahead of its place in the query, and leaves the warnings to the evaluation there.</summary>
    public AqlValue Preview(Row row)
    {
        var warnings = row.Context.Warnings;
        var wasMuted = warnings.IsMuted;
        warnings.IsMuted |= !IsConstant;
        try
        {
            return Evaluate(row);
        }
        finally
        {
            warnings.IsMuted = wasMuted;
        }
    }

    protected abstract AqlValue Compute(Row row);
}
