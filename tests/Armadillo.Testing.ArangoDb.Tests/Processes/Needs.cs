namespace Armadillo.Testing.ArangoDb.Tests.Processes;

/// <summary>The trait by which scripts/test-arangod.sh leaves out the tests that an arangod cannot pass.</summary>
internal static class Needs
{
    public const string Trait = "Needs";

    /// <summary>The emulator's options, versions, messages or stored data, or features that no release of ArangoDB has.</summary>
    public const string Emulator = "Emulator";

    /// <summary>A server that is a process of this machine, and not a container.</summary>
    public const string Process = "Process";

    /// <summary>The Enterprise Edition, or any edition from 3.12.5.</summary>
    public const string Enterprise = "Enterprise";
}
