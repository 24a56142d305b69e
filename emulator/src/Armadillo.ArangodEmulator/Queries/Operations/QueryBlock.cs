using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Modifications;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>A query or a subquery: its operations, and what it returns for each row.</summary>
internal sealed record QueryBlock(IReadOnlyList<Operation> Operations, Expression? Result, bool IsDistinct)
{
    private List<Operation>? _arranged;

    public IEnumerable<Expression?> Expressions => Operations.SelectMany(static operation => operation.Expressions).Append(Result);

    public List<AqlValue> Run(Row row)
    {
        IEnumerable<Row> rows = [row];
        _arranged ??= Arrangement.Of(Operations, row.Context.Rules);
        foreach (var operation in _arranged)
        {
            rows = operation.Run(rows, row);
        }

        var results = new List<AqlValue>();
        var seen = IsDistinct ? new HashSet<AqlValue>(ValueEquality.InSets) : null;
        foreach (var _ in rows)
        {
            if (Result?.Evaluate(row) is { } value && seen?.Add(value) != false)
            {
                row.Context.Memory.Hold(value.Size);
                results.Add(value);
            }
        }

        return results;
    }
}

internal sealed class Subquery : Expression
{
    private readonly QueryBlock _block;

    public Subquery(QueryBlock block)
        : base(block.Expressions)
    {
        _block = block;
        IsConstant = false;
        CanFail = true;
        HasSubquery = true;
        Writes |= block.Operations.Any(static operation => operation is Modification);
        IsDeterministic &= !Writes;
    }

    protected override AqlValue Compute(Row row)
    {
        // Whoever keeps the result counts it again.
        var held = row.Context.Memory.Held;
        var results = _block.Run(row);
        row.Context.Memory.ReleaseTo(held);
        return AqlValue.Array(results);
    }
}
