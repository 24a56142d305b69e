using System.Globalization;
using Armadillo.Testing.Idle;

namespace Armadillo.Testing.ArangoDb.Idle;

/// <summary>Tells work from a heartbeat: work changes ever new keys, and a heartbeat the same ones.</summary>
/// <param name="name">What holds the keys, for example <c>collection shop.orders</c>.</param>
/// <param name="exclusion">Its name in <c>ExcludeFromReset</c>; null when the keys are excluded one by one.</param>
internal sealed class WrittenKeys(string name, string? exclusion)
{
    private readonly HashSet<string> _changedKeys = [];
    private readonly List<string> _unreportedKeys = [];
    private Dictionary<string, string>? _versions;

    /// <param name="versions">For each key, a value that changes with each write.</param>
    public void Update(Dictionary<string, string> versions)
    {
        if (_versions is { } before)
        {
            var changed = versions.Keys.Union(before.Keys)
                .Where(key => versions.GetValueOrDefault(key) != before.GetValueOrDefault(key))
                .ToList();
            _changedKeys.UnionWith(changed);
            _unreportedKeys.AddRange(changed);
        }

        _versions = versions;
    }

    public void AddTo(ActivitySample sample)
    {
        sample.AddProgress(
            $"the keys of {name}", string.Create(CultureInfo.InvariantCulture, $"{_versions?.Count}, {_changedKeys.Count} written"));
        sample.AddSize(name, _changedKeys.Count(key => _versions!.ContainsKey(key)), exclusion);
        foreach (var key in _unreportedKeys)
        {
            sample.AddRecurring($"key {key} of {name} was written", exclusion);
        }

        _unreportedKeys.Clear();
    }
}
