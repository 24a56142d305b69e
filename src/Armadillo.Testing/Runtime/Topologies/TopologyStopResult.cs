using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Diagnostics;

/// <summary>The result of the stop of a topology, with every instance.</summary>
/// <param name="Instances">In the order in which they ended.</param>
/// <param name="Problems">Errors during the stop.</param>
/// <param name="KeptDirectory">The topology's directory when it was kept, or <see langword="null"/> when it is deleted.</param>
public sealed record TopologyStopResult(IReadOnlyList<InstanceStopResult> Instances, IReadOnlyList<Exception> Problems, string? KeptDirectory)
{
    /// <summary>Whether every instance stopped gracefully.</summary>
    public bool IsClean => Problems.Count == 0 && Instances.All(i => i.IsClean);

    /// <summary>Why the directory was kept, for example because a server crashed.</summary>
    public string? KeepReason { get; init; }

    /// <summary>Hides the secrets of the topology in messages about the stop.</summary>
    internal SecretMask? Secrets { get; init; }
}
