using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <param name="offset">Null if it was left out.</param>
/// <param name="count">The most rows to pass on.</param>
/// <param name="followsWrite">Whether an operation before it writes. A LIMIT never limits writes.</param>
internal sealed class LimitOperation(Expression? offset, Expression count, bool followsWrite) : Operation
{
    private long _offset;
    private long _count;

    public Expression? Offset { get; } = offset;

    public Expression Count { get; } = count;

    /// <summary>Whether it reports the number of its input rows as <c>fullCount</c>.</summary>
    public bool CountsAll { get; set; }

    public override IEnumerable<Expression?> Expressions => [];

    public override void Prepare(Row row)
    {
        _offset = Read(Offset, row) ?? 0;
        _count = Read(Count, row) ?? long.MaxValue;
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        using var rows = input.GetEnumerator();
        var seen = 0L;
        while ((seen - _offset < _count || followsWrite || CountsAll) && rows.MoveNext())
        {
            var index = seen++ - _offset;
            if (index >= 0 && index < _count)
            {
                yield return row;
            }
        }

        if (CountsAll)
        {
            row.Context.FullCount = seen;
        }
    }

    private static long? Read(Expression? bound, Row row)
    {
        if (bound is { IsConstant: false })
        {
            throw new QueryError(1504, "LIMIT offset/count values must be constant numeric values");
        }

        if (bound?.Evaluate(row) is not { IsNull: false } value)
        {
            return null;
        }

        if (!value.IsNumber || value.ToInteger() < 0)
        {
            throw new QueryError(1504, "LIMIT value is not a number or out of range");
        }

        return value.ToInteger();
    }
}
