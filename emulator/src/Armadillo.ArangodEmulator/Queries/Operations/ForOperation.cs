using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>FOR over a collection or an array.</summary>
internal sealed class ForOperation(Variable variable, Expression source, OperationOptions options) : Operation
{
    private List<Expression> _outerConditions = [];
    private KeyLookup? _lookup;
    private HashJoin? _join;
    private bool _disablesIndex;

    public Variable Variable { get; } = variable;

    public Expression Source { get; } = source;

    public bool HasOptions => options.Literal is not null;

    public override IEnumerable<Expression?> Expressions => [Source];

    public override IEnumerable<Variable?> Outputs => [Variable];

    public override void Prepare(Row row)
    {
        var settings = options.Read(
            row, "indexHint", "forceIndexHint", "disableIndex", "maxProjections", "useCache", "lookahead", "readOwnWrites");
        _disablesIndex = settings["disableIndex"].IsTrue;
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

    /// <summary>Takes from the filters after it what saves a scan.</summary>
    public void Adopt(LoopConditions conditions, OptimizerRules rules)
    {
        if (!rules.IsOn("use-indexes") || _disablesIndex)
        {
            return;
        }

        _outerConditions = conditions.All.FindAll(conditions.IsKnown);
        if (Source is CollectionReference)
        {
            _lookup = KeyLookup.Create(conditions);
            _join = HashJoin.Create(conditions);
        }
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        foreach (var _ in input)
        {
            foreach (var item in Items(row))
            {
                row.Context.Step();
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
                return Documents(collection.Open(row.Context), row);
            case RangeOperation range:
                return range.Enumerate(row);
            default:
                var value = Source.Evaluate(row);
                return value.AsArray ?? throw NoArray(value, row);
        }
    }

    private IEnumerable<AqlValue> Documents(QueryCollection collection, Row row)
    {
        var found = TryFind(collection, row);
        var usesIndex = found is not null && _lookup is not null;
        if (found is not null && !usesIndex)
        {
            // The statistics are those of the scan that arangod makes without an index.
            row.Context.Scanned += collection.Scan().Count - found.Count;
            row.Context.Filtered += collection.Scan().Count - found.Count;
        }

        foreach (var document in found ?? collection.Scan())
        {
            row.Context.LookedUp += usesIndex ? 1 : 0;
            row.Context.Scanned += usesIndex ? 0 : 1;
            yield return document;
        }
    }

    private List<AqlValue>? TryFind(QueryCollection collection, Row row)
    {
        try
        {
            return _lookup?.Find(collection, row) ?? _join?.Find(collection, row);
        }
        catch (QueryError)
        {
            // An earlier condition may guard the value that has failed. If none does, the filter fails in the scan.
            return null;
        }
    }

    private QueryError NoArray(AqlValue value, Row row)
    {
        // With a suitable index, arangod discards this row before it reaches the loop.
        if (_outerConditions.Exists(condition => !condition.Preview(row).IsTrue))
        {
            return QueryError.Refusal(
                $"a loop over a value of type '{value.TypeName}' in a row that only a part of a later FILTER discards", options.Position);
        }

        return new QueryError(
            1563, $"collection or array expected as operand to FOR loop; you provided a value of type '{value.TypeName}'");
    }
}
