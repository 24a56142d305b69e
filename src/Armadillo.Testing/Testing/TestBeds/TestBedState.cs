namespace Armadillo.Testing.TestBeds;

/// <summary>The states of a <see cref="TestBed"/>.</summary>
/// <remarks>
/// <para>
/// <c>BeginStop</c> and <c>DisposeAsync</c> also leave <c>NeedsReplacement</c> and <c>Unusable</c>. A test bed that the pool stops without
/// a fixture skips <c>Stopping</c>. The next test fails instead of getting a fresh topology if an application keeps the addresses, or if
/// the test bed is unusable and <c>Tests:AfterCrash</c> is <c>FailFast</c>. Where a fresh topology would lose data, <c>CrashRecovery</c>
/// first tries to return a crashed test bed to <c>Running</c>, by resuming the cleanup that the crash has prevented. The other transitions
/// are:
/// </para>
/// <code>
///                                ┌── RequestReplacement ──────▶ NeedsReplacement ──┐
/// Created ── start ──▶ Running ──┤                                                 ├──┐
///    │                  │   ▲    └── a crash, MarkUnusable ───▶ Unusable ──────────┘  │
///    │                  │   └──────────── the next test gets a fresh topology ────────┘
///    │                  │ BeginStop
///    │                  ▼
///    │               Stopping
///    │                  │ DisposeAsync
///    │                  ▼
///    └─ failed start ▶ Disposed
/// </code>
/// </remarks>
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
