using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// A condition about several instances that must be met before others are launched, for example: the agents agree on a leader.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GateSpec
{
    /// <summary>The name, unique among the gates.</summary>
    public required string Name { get; init; }

    /// <summary>Dependencies that must be ready before the condition is checked.</summary>
    public IReadOnlyList<Dependency> DependsOn { get; init; } = [];

    /// <summary>The condition. It checks all instances; <see cref="ConditionContext.Target"/> throws.</summary>
    public required Condition Condition { get; init; }

    /// <summary>Steps that run once when the condition is met, before the gate opens. Default: none.</summary>
    public IReadOnlyList<SeedStep> Seeds { get; init; } = [];

    /// <summary>
    /// Names of instances that are complete only when the gate is open: whoever refers to one of them waits for the gate, too.
    /// </summary>
    internal IReadOnlyList<string> Completes { get; init; } = [];
}
