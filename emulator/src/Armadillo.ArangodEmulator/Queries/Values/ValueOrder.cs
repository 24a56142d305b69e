using Armadillo.ArangodEmulator.Queries.Strings;

namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>Orders values by type and then by content. A missing element or attribute counts as null.</summary>
internal sealed class ValueOrder(Collation collation) : IComparer<AqlValue>
{
    public Collation Collation { get; } = collation;

    public static int CompareNumbers(AqlValue left, AqlValue right)
    {
        // Large integers can differ although they round to the same double.
        if (left.Number == right.Number && Math.Abs(left.Number) is > int.MaxValue and < 1e30)
        {
            return (left.Integer ?? (Int128)left.Number).CompareTo(right.Integer ?? (Int128)right.Number);
        }

        return left.Number.CompareTo(right.Number);
    }

    public int Compare(AqlValue x, AqlValue y)
    {
        if (x.Type != y.Type)
        {
            return x.Type - y.Type;
        }

        return x.Type switch
        {
            AqlType.String => Collation.Compare(x.AsString, y.AsString),
            AqlType.Array => CompareArrays(x.AsArray!, y.AsArray!),
            AqlType.Object => CompareObjects(x, y),
            _ => CompareNumbers(x, y),
        };
    }

    private int CompareArrays(AqlArray left, AqlArray right)
    {
        var order = 0;
        for (var i = 0; order == 0 && i < Math.Max(left.Count, right.Count); i++)
        {
            order = Compare(left.At(i), right.At(i));
        }

        return order;
    }

    private int CompareObjects(AqlValue left, AqlValue right) => left.AsObject!.Names.Union(right.AsObject!.Names)
        .Order(Collation)
        .Select(name => Compare(left[name], right[name]))
        .FirstOrDefault(static order => order != 0);
}
