using Armadillo.Testing.ArangoDb.Specs;

namespace Armadillo.Testing.ArangoDb;

/// <summary>An agency without a cluster: a Raft group of agents.</summary>
public sealed record AgencySpec : ArangoSpec
{
    /// <summary>Number of agents, odd and at least 1. Default: 3.</summary>
    public int Agents { get; init; } = 3;

    /// <summary>Timing of elections and supervision.</summary>
    public AgencyTiming Timing { get; init; } = new();

    /// <summary>Whether connections to the agents can be disturbed (<see cref="TopologySpec.AllowLinkFaults"/>). Default: no.</summary>
    public bool AllowLinkFaults { get; init; }

    /// <summary>Startup options for agents; they override <see cref="ArangoSpec.Options"/>.</summary>
    public StartupOptions AgentOptions { get; init; } = StartupOptions.None;

    internal override int AgentCount => Agents;

    internal override ArangoRole EntryPointRole => ArangoRole.Agent;

    internal override TopologySpec Build() => ArangoTopologyBuilder.Build("agency", this, Timing, [(ArangoRole.Agent, Agents)], AllowLinkFaults);

    internal override IEnumerable<string> FindProblems() => [.. base.FindProblems(), .. AgencyTiming.FindAgentCountProblems(Agents), .. Timing.FindProblems()];

    internal override StartupOptions GetRoleOptions(ArangoRole role) => AgentOptions;
}
