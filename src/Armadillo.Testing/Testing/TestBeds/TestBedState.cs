namespace Armadillo.Testing.TestBeds;

/// <summary>The states of a <see cref="TestBed"/>. docs/architecture.md draws the transitions.</summary>
internal enum TestBedState
{
    /// <summary>The services and the spec exist, and no topology runs yet.</summary>
    Created,

    /// <summary>The next test can use the topology.</summary>
    Running,

    /// <summary>The topology cannot be reset, so the next test gets a fresh one.</summary>
    NeedsReplacement,

    /// <summary>A server has crashed, or a cleanup has failed. <see cref="TestOptions.AfterCrash"/> decides about the next test.</summary>
    Unusable,

    /// <summary>The only fixture is being disposed, and no test comes after the running one.</summary>
    Stopping,

    /// <summary>The stop of the topology has begun, or the first start has failed.</summary>
    Disposed,
}
