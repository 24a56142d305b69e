using System.Collections;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Chaos.Models;

/// <summary>Compares states and outputs by their content. The collections of .NET compare by reference.</summary>
internal static class ValueComparer
{
    /// <param name="property">The property of the model that sets another comparer.</param>
    /// <exception cref="ArgumentException">The type can be compared only by reference.</exception>
    public static IEqualityComparer<T> Create<T>(string property)
    {
        var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
        if (type == typeof(object) || type.IsInterface || (type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable)))
            || (type.IsAssignableTo(typeof(ITuple)) && RuntimeHelpers.IsReferenceOrContainsReferences<T>()))
        {
            return EqualityComparer<T>.Create(static (one, other) => AreEqual(one, other), static value => Hash(value));
        }

        return type.IsAbstract || type.IsAssignableTo(typeof(IEquatable<T>))
            || type.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object)
            ? EqualityComparer<T>.Default
            : throw new ArgumentException($"{type.Name} is compared by reference. Make it a record, or set {property} of the model.");
    }

    private static bool AreEqual(object? one, object? other) => (GetItems(one), GetItems(other)) switch
    {
        ({ } left, { } right) when IsUnordered(one) || IsUnordered(other) => HaveSameItems(left, right),
        ({ } left, { } right) => left.SequenceEqual(right, EqualityComparer<object?>.Create(AreEqual)),
        _ => Equals(one, other),
    };

    private static bool HaveSameItems(IEnumerable<object?> one, IEnumerable<object?> other)
    {
        var comparer = EqualityComparer<object?>.Create(AreEqual, Hash);
        var counts = one.Select(item => (Item: item, Count: 1)).Concat(other.Select(item => (Item: item, Count: -1)));
        return counts.GroupBy(entry => entry.Item, entry => entry.Count, comparer).All(group => group.Sum() == 0);
    }

    private static int Hash(object? value) => GetItems(value) switch
    {
        null => value?.GetHashCode() ?? 0,
        var items when IsUnordered(value) => items.Aggregate(0, static (sum, item) => sum + Hash(item)),
        var items => items.Aggregate(1, static (hash, item) => HashCode.Combine(hash, Hash(item))),
    };

    private static IEnumerable<object?>? GetItems(object? value) => value switch
    {
        string => null,
        IDictionary entries => entries.Keys.Cast<object>().Select(key => (object?)(key, entries[key])),
        IEnumerable items => items.Cast<object?>(),
        ITuple tuple => Enumerable.Range(0, tuple.Length).Select(index => tuple[index]),
        _ => null,
    };

    private static bool IsUnordered(object? value) => value is IDictionary || (value is IEnumerable and not IList
        && Array.Exists(value.GetType().GetInterfaces(), type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ISet<>)));
}
