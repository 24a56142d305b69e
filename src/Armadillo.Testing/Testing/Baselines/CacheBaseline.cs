using System.Runtime.CompilerServices;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Baselines;

/// <summary>What the applications in the test process have cached at one baseline.</summary>
internal sealed class CacheBaseline(Topology topology)
{
    /// <summary>By the snapshot of an application's start, which lives as long as the application.</summary>
    private readonly ConditionalWeakTable<CacheSnapshot, CacheSnapshot> _snapshots = [];

    private IEnumerable<CacheSnapshot> Starts =>
        topology.Activity.Hosts.Where(host => host.HasStarted).Select(host => host.GetCachesAtStart()).OfType<CacheSnapshot>();

    public void Discard() => _snapshots.Clear();

    /// <summary>Adds the applications that are new to the baseline. Call it when no test has run since the last reset.</summary>
    public void CaptureMissing()
    {
        foreach (var start in Starts)
        {
            _snapshots.GetValue(start, static known => known.TakeAgain());
        }
    }

    /// <summary>An application that the test has started keeps what its startup has cached.</summary>
    public void Reset()
    {
        foreach (var start in Starts)
        {
            (_snapshots.TryGetValue(start, out var snapshot) ? snapshot : start).Restore();
        }
    }
}
