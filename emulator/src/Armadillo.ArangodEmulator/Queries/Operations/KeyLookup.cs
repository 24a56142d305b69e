using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>Finds the documents of a loop by a condition on <c>_key</c> or <c>_id</c>. The filter still checks each of them.</summary>
internal sealed class KeyLookup
{
    private readonly List<Term> _alternatives;

    private KeyLookup(List<Term> alternatives) => _alternatives = alternatives;

    /// <summary>Returns null if no condition names the keys.</summary>
    public static KeyLookup? Create(LoopConditions conditions)
    {
        var narrowest = conditions.All.Select(condition => Read(condition, conditions)).OfType<List<Term>>()
            .MinBy(static terms => terms.Count(static term => term.IsArray));
        return narrowest is null ? null : new KeyLookup(narrowest);
    }

    /// <summary>Returns the documents in the order of their keys, as the primary index does.</summary>
    public List<AqlValue> Find(QueryCollection collection, Row row)
    {
        var keys = new List<string>(1);
        foreach (var term in _alternatives)
        {
            var prefix = term.IsId ? $"{collection.Name}/" : "";
            var value = term.Value.Preview(row);
            foreach (var item in term.IsArray ? value.AsArray ?? Enumerable.Empty<AqlValue>() : [value])
            {
                if (item.AsString is { } text && text.StartsWith(prefix, StringComparison.Ordinal))
                {
                    keys.Add(text[prefix.Length..]);
                }
            }
        }

        return collection.FindAll(keys.Count > 1 ? [.. keys.Distinct().Order(StringComparer.Ordinal)] : keys);
    }

    private static List<Term>? Read(Expression condition, LoopConditions loop) => condition switch
    {
        LogicalOperation { Symbol: "AND" } both => Read(both.Left, loop) ?? Read(both.Right, loop),
        LogicalOperation either when Read(either.Left, loop) is { } left && Read(either.Right, loop) is { } right => [.. left, .. right],
        Comparison { Symbol: "==" } equal =>
            Read(equal.Left, equal.Right, isArray: false, loop) ?? Read(equal.Right, equal.Left, isArray: false, loop),
        Comparison { Symbol: "IN", Right: not RangeOperation } among => Read(among.Left, among.Right, isArray: true, loop),
        _ => null,
    };

    private static List<Term>? Read(Expression attribute, Expression value, bool isArray, LoopConditions loop)
    {
        var (target, name) = attribute switch
        {
            AttributeAccess access => (access.Target, access.Name),
            BoundAttributeAccess { Path: [var only] } access => (access.Target, only),
            IndexedAccess { Index: Literal index } access => (access.Target, index.Value.AsString),
            _ => (attribute, null),
        };
        var isUsable = name is "_key" or "_id" && (target as VariableReference)?.Variable == loop.Variable && loop.IsKnown(value);
        return isUsable ? [new Term(value, name == "_id", isArray)] : null;
    }

    private sealed record Term(Expression Value, bool IsId, bool IsArray);
}
