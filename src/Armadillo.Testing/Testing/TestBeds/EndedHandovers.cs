using System.Collections.Concurrent;

namespace Armadillo.Testing.TestBeds;

/// <summary>Remembers the fixture types whose handover has failed in a run, so that later classes do not try again.</summary>
/// <param name="warnOnce">Shows a warning once in the run.</param>
internal sealed class EndedHandovers(Action<string> warnOnce)
{
    private readonly ConcurrentDictionary<Type, string> _reasons = [];

    public bool Includes(Type fixture) => _reasons.ContainsKey(fixture);

    public void Add(Type fixture, string reason) => _reasons.TryAdd(fixture, reason);

    public void WarnIfIncluded(Type fixture)
    {
        if (_reasons.TryGetValue(fixture, out var reason))
        {
            warnOnce($"[{fixture.Name}] each class starts its own servers, because {reason}");
        }
    }
}
