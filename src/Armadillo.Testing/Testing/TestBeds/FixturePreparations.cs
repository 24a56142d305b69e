using System.Collections.Concurrent;
using System.Reflection;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Creates what the fixtures of a topology need in it. Fixtures with equal keys need the same data, so only one of them creates it.
/// </summary>
internal sealed class FixturePreparations
{
    private readonly Lock _lock = new();
    private readonly List<Preparation> _preparations = [];
    private readonly Dictionary<object, PreparedFields> _preparedFields = [];

    /// <summary>All fields that the preparations with a key have changed, also in earlier topologies. A new one may store the same value again.</summary>
    private readonly ConcurrentDictionary<object, HashSet<FieldInfo>> _changedFields = [];

    /// <summary>Adds a preparation whose data is already there, and copies its fields.</summary>
    /// <returns>False when the data has yet to be created. Nothing was added then.</returns>
    public bool TryAddPrepared(Preparation preparation)
    {
        lock (_lock)
        {
            if (!_preparedFields.TryGetValue(preparation.Key, out var fields))
            {
                return false;
            }

            fields.CopyTo(preparation.Fixture);
            _preparations.Add(preparation);
            return true;
        }
    }

    /// <summary>Adds a preparation for the next call of <see cref="RunAsync"/>.</summary>
    public void Add(Preparation preparation)
    {
        lock (_lock)
        {
            if (!TryAddPrepared(preparation))
            {
                _preparations.Add(preparation);
            }
        }
    }

    /// <summary>Removes the preparations of a fixture that no longer uses the topology.</summary>
    public void Remove(object fixture)
    {
        lock (_lock)
        {
            _preparations.RemoveAll(preparation => preparation.Fixture == fixture);
        }
    }

    /// <summary>Marks all data as missing, because a new topology has started.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _preparedFields.Clear();
        }
    }

    /// <summary>Creates the data that is missing.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (FindNext() is { } preparation)
        {
            var changedFields = _changedFields.GetOrAdd(preparation.Key, static _ => []);
            var fields = await PreparedFields.RecordAsync(preparation.Fixture, () => preparation.PrepareAsync(cancellationToken), changedFields).ConfigureAwait(false);
            lock (_lock)
            {
                _preparedFields[preparation.Key] = fields;
                _preparations.FindAll(other => other.Key == preparation.Key && other.Fixture != preparation.Fixture).ForEach(other => fields.CopyTo(other.Fixture));
            }
        }
    }

    private Preparation? FindNext()
    {
        lock (_lock)
        {
            return _preparations.Find(preparation => !_preparedFields.ContainsKey(preparation.Key));
        }
    }
}

/// <summary>The preparation of one fixture.</summary>
/// <param name="Fixture">The fixture.</param>
/// <param name="Key">Equal for fixtures that create the same data.</param>
/// <param name="PrepareAsync">Creates the data.</param>
internal sealed record Preparation(object Fixture, object Key, Func<CancellationToken, Task> PrepareAsync);

/// <summary>
/// What the preparation of a fixture has stored in its fields. Other fixtures of the same type that share the topology get the same values,
/// because their own preparation is not called.
/// </summary>
internal sealed class PreparedFields(IReadOnlyList<(FieldInfo Field, object? Value)> changes)
{
    /// <summary>Runs a preparation and remembers which fields it has changed, besides those that earlier ones have changed.</summary>
    public static async Task<PreparedFields> RecordAsync(object fixture, Func<Task> prepareAsync, HashSet<FieldInfo> changedFields)
    {
        var before = FindFields(fixture.GetType()).Select(field => (Field: field, Value: field.GetValue(fixture))).ToList();
        await prepareAsync().ConfigureAwait(false);
        changedFields.UnionWith(before.Where(entry => !Equals(entry.Value, entry.Field.GetValue(fixture))).Select(entry => entry.Field));
        return new([.. before.Select(entry => entry.Field).Where(changedFields.Contains).Select(field => (field, field.GetValue(fixture)))]);
    }

    public void CopyTo(object fixture)
    {
        foreach (var (field, value) in changes)
        {
            field.SetValue(fixture, value);
        }
    }

    /// <summary>Returns all fields except those of this library's base class, which hold the state of the fixture itself.</summary>
    private static IEnumerable<FieldInfo> FindFields(Type type)
    {
        for (var current = type; current is not null && current.Assembly != typeof(PreparedFields).Assembly; current = current.BaseType)
        {
            foreach (var field in current.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                yield return field;
            }
        }
    }
}
