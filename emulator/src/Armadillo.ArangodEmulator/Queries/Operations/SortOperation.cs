using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <param name="Value">What to sort by.</param>
/// <param name="Direction">A constant: "ASC", "DESC", or whether the order is ascending.</param>
internal sealed record SortKey(Expression Value, Expression Direction);

internal sealed class SortOperation(IReadOnlyList<SortKey> keys) : Operation
{
    private bool[] _isAscending = [];

    public IReadOnlyList<SortKey> Keys { get; } = keys;

    public override IEnumerable<Expression?> Expressions => Keys.Select(static key => key.Value);

    public override IEnumerable<Variable?> Outputs => [];

    public override void Prepare(Row row) => _isAscending = [.. Keys.Select(key => IsAscending(key.Direction.Evaluate(row)))];

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        var entries = new List<(AqlValue[] Keys, AqlValue[] Row)>();
        foreach (var _ in input)
        {
            AqlValue[] values = [.. Keys.Select(key => key.Value.Evaluate(row))];
            row.Context.Memory.Hold(values.Sum(static value => value.Size));
            entries.Add((values, row.Save()));
        }

        var order = Comparer<AqlValue[]>.Create((left, right) => Compare(left, right, row.Context.Order));
        foreach (var entry in entries.OrderBy(static entry => entry.Keys, order))
        {
            row.Context.Step();
            row.Restore(entry.Row);
            yield return row;
        }
    }

    private static bool IsAscending(AqlValue direction)
    {
        if (direction.Type is AqlType.Array or AqlType.Object)
        {
            throw new QueryError(1501, "invalid sort direction");
        }

        return direction.IsTrue && !string.Equals(direction.AsString, "DESC", StringComparison.OrdinalIgnoreCase);
    }

    private int Compare(AqlValue[] left, AqlValue[] right, ValueOrder order)
    {
        for (var i = 0; i < left.Length; i++)
        {
            if (order.Compare(left[i], right[i]) is not 0 and var result)
            {
                return _isAscending[i] ? result : -result;
            }
        }

        return 0;
    }
}
