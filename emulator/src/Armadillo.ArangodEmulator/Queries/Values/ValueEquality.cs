namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>The equality of AQL, which compares strings exactly.</summary>
/// <param name="missingIsNull">Whether a missing element or attribute counts as null.</param>
internal sealed class ValueEquality(bool missingIsNull) : IEqualityComparer<AqlValue>
{
    public static ValueEquality Instance { get; } = new(missingIsNull: true);

    /// <summary>The equality in arangod's hash sets, whose hash includes every element and attribute.</summary>
    public static ValueEquality InSets { get; } = new(missingIsNull: false);

    public bool Equals(AqlValue x, AqlValue y) => x.Type == y.Type && x.Type switch
    {
        AqlType.String => x.AsString == y.AsString,
        AqlType.Array => AreEqual(x.AsArray!, y.AsArray!),
        AqlType.Object => AreEqual(x.AsObject!, y),
        _ => ValueOrder.CompareNumbers(x, y) == 0,
    };

    public int GetHashCode(AqlValue obj)
    {
        var hash = 0;
        switch (obj.Type)
        {
            case AqlType.String:
                return obj.AsString!.GetHashCode(StringComparison.Ordinal);
            case AqlType.Array:
                for (var i = 0; i < obj.AsArray!.Count; i++)
                {
                    hash += HashMember(i, obj.AsArray[i]);
                }

                return hash;
            case AqlType.Object:
                foreach (var (name, value) in obj.AsObject!.Attributes)
                {
                    hash += HashMember(name.GetHashCode(StringComparison.Ordinal), value);
                }

                return hash;
            default:
                return HashCode.Combine(obj.Number);
        }
    }

    private int HashMember(int place, AqlValue value) => value.IsNull ? 0 : HashCode.Combine(place, GetHashCode(value));

    private bool AreEqual(AqlArray left, AqlArray right)
    {
        for (var i = 0; i < Math.Max(left.Count, right.Count); i++)
        {
            if (!Equals(left.At(i), right.At(i)))
            {
                return false;
            }
        }

        return missingIsNull || left.Count == right.Count;
    }

    private bool AreEqual(AqlObject left, AqlValue right) =>
        (missingIsNull || left.Count == right.AsObject!.Count)
        && left.Attributes.All(attribute => Equals(attribute.Value, right[attribute.Name]))
        && right.AsObject!.Attributes.All(attribute => (missingIsNull && attribute.Value.IsNull) || left.TryGet(attribute.Name, out _));
}
