using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Treats arrays as sets. Where the manual leaves the order open, recorded results are often reversed, and so are these.</summary>
internal static class SetFunctions
{
    private static ValueEquality Equality => ValueEquality.InSets;

    public static AqlFunction? Find(string name) => name switch
    {
        "UNIQUE" => AqlFunction.OfArray(1, 1, static (array, _) => AqlValue.Array(array.Distinct(Equality))),
        "SORTED_UNIQUE" => AqlFunction.OfArray(
            1, 1, static (array, call) => AqlValue.Array(array.Distinct(ValueEquality.Instance).Order(call.Context.Order))),
        "COUNT_DISTINCT" or "COUNT_UNIQUE" => AqlFunction.OfArray(1, 1, static (array, _) => array.Distinct(Equality).Count()),
        "UNION" => Combining(All, static call => call.InvalidArgument()),
        "UNION_DISTINCT" => Combining(static arrays => All(arrays).Distinct(Equality), static call => call.InvalidArgument()),
        "MINUS" => Combining(Minus, static call => call.InvalidArgument()),
        "INTERSECTION" => Combining(Intersection, static call => call.ArrayExpected()),
        "OUTERSECTION" => Combining(Outersection, static call => call.ArrayExpected()),
        "JACCARD" => AqlFunction.OfArray(2, 2, Jaccard),
        _ => null,
    };

    private static AqlFunction Combining(Func<List<AqlArray>, IEnumerable<AqlValue>> combine, Func<Call, AqlValue> warn) =>
        new(2, AqlFunction.Many, call =>
        {
            var arrays = call.Arguments.Select(static argument => argument.AsArray).OfType<AqlArray>().ToList();
            return arrays.Count == call.Count ? AqlValue.Array(combine(arrays)) : warn(call);
        });

    private static IEnumerable<AqlValue> All(IEnumerable<AqlArray> arrays) => arrays.SelectMany(static array => array);

    private static IEnumerable<AqlValue> Minus(List<AqlArray> arrays) => arrays[0].Except(All(arrays.Skip(1)), Equality).Reverse();

    private static IEnumerable<AqlValue> Intersection(List<AqlArray> arrays)
    {
        var common = arrays[0].ToHashSet(Equality);
        foreach (var array in arrays.Skip(1))
        {
            common.IntersectWith(array);
        }

        return arrays[0].Where(common.Remove).Reverse();
    }

    private static IEnumerable<AqlValue> Outersection(List<AqlArray> arrays) => All(arrays)
        .CountBy(static item => item, Equality)
        .Where(static count => count.Value == 1)
        .Select(static count => count.Key)
        .Reverse();

    private static AqlValue Jaccard(AqlArray left, Call call)
    {
        if (call[1].AsArray is not { } right)
        {
            return call.ArrayExpected();
        }

        var union = left.Union(right, Equality).Count();
        return union == 0 ? 1 : left.Intersect(right, Equality).Count() / (double)union;
    }
}
