namespace Armadillo.Testing.TestBeds;

/// <summary>The wish of one test class not to wait for other classes. All fixtures that start for the class have the same claim.</summary>
internal sealed class PoolClaim
{
    /// <summary>Returns whether its tests can run beside others on such servers, because they only ask for isolated resources.</summary>
    public required Func<TestBed, bool> CanShare { get; init; }

    /// <summary>The topologies that the class already has through other fixtures.</summary>
    public IReadOnlyList<TestBed> Held { get; init; } = [];

    /// <summary>Whether a test follows the start directly, so that no set-up can write in between.</summary>
    public bool IsBeforeTest { get; init; }
}
