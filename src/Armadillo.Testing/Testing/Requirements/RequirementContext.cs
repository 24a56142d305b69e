namespace Armadillo.Testing.Kits;

/// <summary>The topologies and services that a requirement can examine.</summary>
/// <param name="Topologies">The running topologies of the test; empty when it has none.</param>
/// <param name="Services">The service container of each topology, in the same order.</param>
public sealed record RequirementContext(IReadOnlyList<Topology> Topologies, IReadOnlyList<IServiceProvider> Services)
{
    /// <summary>
    /// Whether the requirement is applied to the assembly, and so also applies to tests that use other servers or none. A requirement on a
    /// class or a method should throw when the test has no server that it could check.
    /// </summary>
    public bool IsForAssembly { get; init; }
}
