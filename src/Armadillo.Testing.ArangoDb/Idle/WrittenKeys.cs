using System.Globalization;
using Armadillo.Testing.Idle;

namespace Armadillo.Testing.ArangoDb.Idle;

/// <summary>Tells work from a heartbeat: work changes ever new keys, and a heartbeat the same ones.</summary>
/// <param name="name">What holds the keys, for example <c>collection shop.orders</c>.</param>
internal sealed class WrittenKeys(string name)
{
    private readonly HashSet<string> _changedKeys = [];
    private Dictionary<string, string>? _versions;
    private int _writeCount;

    /// <param name="versions">For each key, a value that changes with each write.</param>
    public void Update(Dictionary<string, string> versions)
    {
        if (_versions is { } before)
        {
            var changed = versions.Keys.Union(before.Keys)
                .Where(key => versions.GetValueOrDefault(key) != before.GetValueOrDefault(key))
                .ToList();
            _changedKeys.UnionWith(changed);
            _writeCount += changed.Count;
        }

        _versions = versions;
    }

    public void AddTo(ActivitySample sample)
    {
        sample.AddProgress(
            $"the keys of {name}", string.Create(CultureInfo.InvariantCulture, $"{_versions?.Count}, {_changedKeys.Count} written"));
        sample.AddWrites($"the writes to {name}", _writeCount.ToString(CultureInfo.InvariantCulture));
    }
}
