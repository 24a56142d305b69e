using System.Collections.Concurrent;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.TestBeds;

/// <summary>Adds up the estimates for the running topologies of a run, for the machines that do not say how much is free.</summary>
internal sealed class ResourceLedger
{
    /// <summary>Docker's default address pools hold about 30 networks, and other programs need some.</summary>
    public const int MaxNetworks = 20;

    /// <summary>The share of a machine's memory that is left to its system and to other programs.</summary>
    private const double Reserve = 0.25;

    private readonly ConcurrentDictionary<object, ResourceNeeds> _running = new();

    public void Add(object topology, ResourceNeeds needs) => _running[topology] = needs;

    public void Remove(object topology) => _running.TryRemove(topology, out _);

    /// <summary>Returns the free memory of this machine in bytes. Only Linux is asked for it.</summary>
    public long GetFreeHostMemory() => HostPlatform.IsLinux
        ? AvailableMemory.Read()
        : GetUsable(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) - _running.Values.Sum(needs => needs.HostMemory);

    /// <summary>Returns what the engine lacks for the last of some starts; null when it has enough.</summary>
    public TimeLoss? FindEngineShortage(IReadOnlyList<ResourceNeeds> starts)
    {
        if (starts[^1] is not { Engine: { } engine } last)
        {
            return null;
        }

        var all = _running.Values.Concat(starts).Where(needs => needs.Engine?.Address == engine.Address).ToList();
        if (last.EngineMemory > 0 && engine.Memory is { } total && all.Sum(needs => (double)needs.EngineMemory) > GetUsable(total))
        {
            return TimeLoss.NoEngineMemory;
        }

        return last.HasNetwork && all.Count(needs => needs.HasNetwork) > MaxNetworks ? TimeLoss.NoNetwork : null;
    }

    private static long GetUsable(long total) => (long)(total * (1 - Reserve));
}
