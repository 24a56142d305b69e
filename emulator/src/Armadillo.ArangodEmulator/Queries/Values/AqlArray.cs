using System.Collections;
using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Values;

internal sealed class AqlArray : Compound, IReadOnlyList<AqlValue>
{
    private const int MaxRangeLength = 10_000_000;
    private const int LinearSearchLimit = 8;

    private readonly List<AqlValue> _items = [];
    private HashSet<AqlValue>? _set;
    private int _searches;

    public AqlArray(IEnumerable<AqlValue> items)
    {
        foreach (var item in items)
        {
            Include(item);
            _items.Add(item);
        }
    }

    public int Count => _items.Count;

    public AqlValue this[int index] => _items[index];

    /// <summary>Returns the integers from one bound to the other, in either direction, without holding them.</summary>
    public static IEnumerable<AqlValue> EnumerateRange(long from, long to)
    {
        var step = from <= to ? 1 : -1;
        for (var i = from; i != to; i += step)
        {
            yield return i;
        }

        yield return to;
    }

    public static AqlArray Range(long from, long to)
    {
        CheckRangeLength(Math.Abs((double)to - from));
        return new AqlArray(EnumerateRange(from, to));
    }

    public static void CheckRangeLength(double length)
    {
        if (length > MaxRangeLength)
        {
            throw new QueryError(1504, $"cannot materialize range with more than {MaxRangeLength} entries");
        }
    }

    /// <summary>Returns whether an element equals the value. A long array that is searched often gets a hash set.</summary>
    public bool Has(AqlValue value)
    {
        if (_set is null && Count > LinearSearchLimit && ++_searches > LinearSearchLimit)
        {
            _set = new HashSet<AqlValue>(_items, ValueEquality.Instance);
        }

        return _set?.Contains(value) ?? _items.Contains(value, ValueEquality.Instance);
    }

    /// <summary>Returns an element, counting from the end for a negative position, or null beyond the bounds.</summary>
    public AqlValue At(long position)
    {
        var index = position < 0 ? position + Count : position;
        return index >= 0 && index < Count ? _items[(int)index] : AqlValue.Null;
    }

    /// <summary>Returns the elements, with nested arrays replaced by their elements down to a number of levels.</summary>
    public IEnumerable<AqlValue> Flatten(long levels)
    {
        if (levels == 0)
        {
            return this;
        }

        return _items.SelectMany(item => item.AsArray?.Flatten(levels - 1) ?? [item]);
    }

    public IEnumerator<AqlValue> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
