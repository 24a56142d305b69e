using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Sweeps;

/// <summary>The fakes of a run that a replay has called. Several applications may share one. Safe for use from several threads.</summary>
internal sealed class ReplayedFakes
{
    private readonly ConditionalWeakTable<object, object?> _fakes = [];

    public void Add(object fake) => _fakes.TryAdd(fake, null);

    public bool Contains(object fake) => _fakes.TryGetValue(fake, out _);
}

/// <summary>A call to a fake that a replay has called too, or is calling.</summary>
/// <param name="Service">The name of the interface.</param>
/// <param name="Timestamp">When it was made, as a timestamp of the system.</param>
internal sealed record ReplayedFakeUse(string Service, long Timestamp);
