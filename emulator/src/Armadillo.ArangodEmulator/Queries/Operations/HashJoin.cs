using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>
/// Finds the documents of an inner loop that refer to the outer row, as in <c>line.order == order._key</c>, with one scan for all rows.
/// </summary>
internal sealed class HashJoin(Variable variable, Expression attribute, Expression value)
{
    private ILookup<AqlValue, AqlValue>? _documents;

    /// <summary>Returns null if no condition compares an attribute with a value of the outer row.</summary>
    public static HashJoin? Create(LoopConditions conditions) => conditions.Direct.OfType<Comparison>()
        .Where(static comparison => comparison.Symbol == "==")
        .Select(equal => Create(equal.Left, equal.Right, conditions) ?? Create(equal.Right, equal.Left, conditions))
        .FirstOrDefault(static join => join is not null);

    /// <summary>Returns the documents in the order of a scan.</summary>
    public List<AqlValue> Find(QueryCollection collection, Row row)
    {
        _documents ??= collection.Scan().ToLookup(ReadAttribute, ValueEquality.Instance);
        return [.. _documents[value.Preview(row)]];

        AqlValue ReadAttribute(AqlValue document)
        {
            row[variable] = document;
            return attribute.Evaluate(row);
        }
    }

    private static HashJoin? Create(Expression attribute, Expression value, LoopConditions loop) =>
        RootOf(attribute) == loop.Variable && !value.IsConstant && loop.IsKnown(value) ? new(loop.Variable, attribute, value) : null;

    private static Variable? RootOf(Expression path) => path switch
    {
        AttributeAccess access => RootOf(access.Target),
        BoundAttributeAccess access => RootOf(access.Target),
        _ => (path as VariableReference)?.Variable,
    };
}
