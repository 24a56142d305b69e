namespace Armadillo.Testing.FailureData;

/// <summary>Keeps what failed tests are compared with: one state for each server, and one for each type of isolated resource.</summary>
internal sealed class KeptRows
{
    private readonly Dictionary<object, (object Version, object Rows)> _entries = [];

    /// <summary>Returns the rows of a source, and forgets those of any other version of it.</summary>
    public TRows Get<TRows>(object source, object version, Func<TRows> create)
        where TRows : class
    {
        lock (_entries)
        {
            if (!_entries.TryGetValue(source, out var entry) || entry.Version != version)
            {
                entry = _entries[source] = (version, create());
            }

            return (TRows)entry.Rows;
        }
    }

    public void Clear()
    {
        lock (_entries)
        {
            _entries.Clear();
        }
    }
}
