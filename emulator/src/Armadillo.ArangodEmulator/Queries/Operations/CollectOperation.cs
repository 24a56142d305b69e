using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

internal sealed record GroupKey(Variable Variable, Expression Value);

/// <summary>An entry of AGGREGATE. INTO and WITH COUNT are aggregates too.</summary>
internal sealed record Aggregate(Variable Variable, Func<QueryContext, Aggregator> Create, Expression? Value);

/// <summary>Groups its input in a hash table, and returns the groups sorted by their keys.</summary>
internal sealed class CollectOperation(IReadOnlyList<GroupKey> keys, IReadOnlyList<Aggregate> aggregates, OperationOptions options)
    : Operation
{
    private const int AggregatorSize = 64;

    public override IEnumerable<Expression?> Expressions =>
        keys.Select(static key => key.Value).Concat(aggregates.Select(static aggregate => aggregate.Value));

    public override void Prepare(Row row)
    {
        var method = options.Read(row, "method", "disableIndex")["method"];
        if (!method.IsNull && method.AsString is not ("sorted" or "hash"))
        {
            throw options.Refusal("method", method);
        }
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        var groups = new Dictionary<AqlValue, Aggregator[]>(ValueEquality.Instance);
        if (keys.Count == 0)
        {
            // Without keys there is exactly one group, even without input.
            FindGroup(groups, row);
        }

        foreach (var _ in input)
        {
            var group = FindGroup(groups, row);
            for (var i = 0; i < group.Length; i++)
            {
                group[i].Add(aggregates[i].Value?.Evaluate(row) ?? AqlValue.Null);
            }
        }

        foreach (var (key, group) in groups.OrderBy(static group => group.Key, row.Context.Order))
        {
            row.Context.Step();
            for (var i = 0; i < keys.Count; i++)
            {
                row[keys[i].Variable] = keys.Count == 1 ? key : key.AsArray![i];
            }

            for (var i = 0; i < group.Length; i++)
            {
                row[aggregates[i].Variable] = group[i].Result;
            }

            yield return row;
        }
    }

    private Aggregator[] FindGroup(Dictionary<AqlValue, Aggregator[]> groups, Row row)
    {
        var key = EvaluateKey(row);
        if (!groups.TryGetValue(key, out var group))
        {
            row.Context.Memory.Hold(key.Size + (AggregatorSize * (aggregates.Count + 1)));
            group = new Aggregator[aggregates.Count];
            for (var i = 0; i < group.Length; i++)
            {
                group[i] = aggregates[i].Create(row.Context);
            }

            groups.Add(key, group);
        }

        return group;
    }

    private AqlValue EvaluateKey(Row row) => keys.Count switch
    {
        0 => AqlValue.Null,
        1 => keys[0].Value.Evaluate(row),
        _ => AqlValue.Array(keys.Select(key => key.Value.Evaluate(row))),
    };
}
