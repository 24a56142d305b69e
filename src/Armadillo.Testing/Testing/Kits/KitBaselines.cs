namespace Armadillo.Testing.Kits;

/// <summary>Gives the core the baselines of the servers of one kit.</summary>
/// <param name="Create">Returns one for each such server of the current topology.</param>
internal sealed record KitBaselines(Func<IEnumerable<ServerBaseline>> Create)
{
    /// <summary>Returns whether the kit resets a server of this topology.</summary>
    public Func<TopologySpec, bool> AppliesTo { get; init; } = static _ => true;
}

/// <summary>Examines the servers of a kit after a start that no baseline follows.</summary>
internal sealed record KitSharedDataChecks(Func<CancellationToken, Task> RunAsync);

/// <summary>Says which servers of a kit keep their data when code asks for a reset.</summary>
internal sealed record KitResetWarnings(Func<IEnumerable<string>> Find);
