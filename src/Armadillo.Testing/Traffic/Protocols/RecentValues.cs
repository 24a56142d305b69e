namespace Armadillo.Testing.Protocols;

/// <summary>Returns one instance for equal values, so that a long recording keeps what its requests have in common only once.</summary>
internal sealed class RecentValues<T>
    where T : class
{
    private const int MaxCount = 64;

    private readonly HashSet<T> _values = [];

    public T Share(T value)
    {
        if (_values.TryGetValue(value, out var known))
        {
            return known;
        }

        if (_values.Count == MaxCount)
        {
            _values.Clear();
        }

        _values.Add(value);
        return value;
    }
}
