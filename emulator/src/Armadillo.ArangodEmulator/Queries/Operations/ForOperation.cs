using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>FOR over a collection or an array.</summary>
internal sealed class ForOperation(Variable variable, Expression source, OperationOptions options) : Operation
{
    public Variable Variable { get; } = variable;

    public Expression Source { get; } = source;

    public bool HasOptions => options.Literal is not null;

    public override IEnumerable<Expression?> Expressions => [Source];

    public override void Prepare(Row row)
    {
        options.Read(row, "indexHint", "forceIndexHint", "disableIndex", "maxProjections", "useCache", "lookahead", "readOwnWrites");
        if (Source is CollectionReference collection)
        {
            row.Context.Data.DeclareScan(collection.GetName(row.Context));
        }
        else if (Source is Literal or BindParameter)
        {
            // arangod rejects a constant that is not an array even if the loop never runs.
            _ = Items(row);
        }
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        var scanned = Source is CollectionReference ? 1 : 0;
        foreach (var _ in input)
        {
            foreach (var item in Items(row))
            {
                row.Context.Step();
                row.Context.Scanned += scanned;
                row[Variable] = item;
                yield return row;
            }
        }
    }

    private IEnumerable<AqlValue> Items(Row row)
    {
        switch (Source)
        {
            case CollectionReference collection:
                return collection.Open(row.Context).Scan();
            case RangeOperation range:
                return range.Enumerate(row);
            default:
                var value = Source.Evaluate(row);
                return value.AsArray ?? throw new QueryError(
                    1563, $"collection or array expected as operand to FOR loop; you provided a value of type '{value.TypeName}'");
        }
    }
}
