using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>A topology that a test needs.</summary>
/// <param name="TestBed">The topology.</param>
/// <param name="IsShared">Whether other tests may use it at the same time.</param>
internal sealed record LeaseRequest(TestBed TestBed, bool IsShared)
{
    /// <summary>Whether the test asks only for isolated resources, and so is shared with others even on servers that are reset.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>Whether the test has not declared the fixture, and has the servers only because it may know their address.</summary>
    public bool IsPrecaution { get; init; }
}
