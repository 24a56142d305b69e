using System.Text.Json;

namespace Armadillo.Testing.Chaos.Histories;

/// <summary>
/// Compares values by their content, and refuses those that can be compared only by reference, which would give wrong verdicts.
/// </summary>
/// <param name="remedy">What the user can do about such a value.</param>
internal sealed class ValueComparer(string remedy) : IEqualityComparer<object?>
{
    /// <inheritdoc cref="ValueComparer"/>
    /// <exception cref="ArgumentException">The type can be compared only by reference.</exception>
    public static IEqualityComparer<T> Create<T>(string remedy)
    {
        var (type, comparer) = (typeof(T), new ValueComparer(remedy));
        var isOpaque = !type.IsAbstract && type != typeof(object) && ValueShapes.Get(type) == ValueShape.Reference;
        return ValueShapes.IsPlain(type) || (isOpaque && type.IsAssignableTo(typeof(IEquatable<T>))) ? EqualityComparer<T>.Default
            : isOpaque ? throw comparer.Refuse(type)
            : EqualityComparer<T>.Create((one, other) => comparer.Equals(one, other), value => comparer.GetHashCode(value));
    }

    public new bool Equals(object? one, object? other)
    {
        if (one is null || other is null || ReferenceEquals(one, other))
        {
            return ReferenceEquals(one, other);
        }

        return (GetShape(one), GetShape(other)) switch
        {
            (ValueShape.Sequence, ValueShape.Sequence) => ValueShapes.GetParts(one).SequenceEqual(ValueShapes.GetParts(other), this),
            (ValueShape.Sequence or ValueShape.Set, ValueShape.Sequence or ValueShape.Set) => HaveSameItems(one, other),
            (ValueShape.Json, ValueShape.Json) => JsonElement.DeepEquals(ToJson(one), ToJson(other)),
            (ValueShape.Fields, _) =>
                one.GetType() == other.GetType() && ValueShapes.GetParts(one).SequenceEqual(ValueShapes.GetParts(other), this),
            _ => one.Equals(other),
        };
    }

    public int GetHashCode(object? value) => value is null ? 0 : GetShape(value) switch
    {
        ValueShape.Set => ValueShapes.GetParts(value).Aggregate(0, (sum, item) => sum + GetHashCode(item)),
        ValueShape.Sequence or ValueShape.Fields =>
            ValueShapes.GetParts(value).Aggregate(1, (hash, item) => HashCode.Combine(hash, GetHashCode(item))),
        ValueShape.Json => Hash(ToJson(value)),
        _ => value.GetHashCode(),
    };

    private static JsonElement ToJson(object value) => value as JsonElement? ?? JsonSerializer.SerializeToElement(value);

    private static int Hash(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().Aggregate(0, (sum, field) => sum + HashCode.Combine(field.Name, Hash(field.Value))),
        JsonValueKind.Array => json.EnumerateArray().Aggregate(1, (hash, item) => HashCode.Combine(hash, Hash(item))),
        JsonValueKind.String => HashCode.Combine(json.GetString()),
        JsonValueKind.Number when json.TryGetDouble(out var number) => number.GetHashCode(),
        var kind => (int)kind,
    };

    private ValueShape GetShape(object value) =>
        ValueShapes.Get(value.GetType()) is not ValueShape.Reference and var shape ? shape : throw Refuse(value.GetType());

    private bool HaveSameItems(object one, object other) => ValueShapes.GetParts(one).Select(item => (Item: item, Count: 1))
        .Concat(ValueShapes.GetParts(other).Select(item => (Item: item, Count: -1)))
        .GroupBy(entry => entry.Item, entry => entry.Count, this).All(counts => counts.Sum() == 0);

    private ArgumentException Refuse(Type type) => new($"{type.Name} is compared by reference. Use a record, or {remedy}.");
}
