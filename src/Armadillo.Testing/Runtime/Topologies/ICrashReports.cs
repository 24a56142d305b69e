namespace Armadillo.Testing;

/// <summary>
/// The crashes of a topology, and how a test expects one. An unexpected crash fails the running test;
/// an expected one does not.
/// </summary>
/// <remarks>
/// One second after an unexpected crash, xUnit v3 cancels <c>TestContext.Current.CancellationToken</c>, and TUnit cancels the test's token
/// unless the test has <c>[Retry]</c>. NUnit interrupts the thread of a test instead of abandoning it.
/// </remarks>
[ExclusiveAccess]
public interface ICrashReports
{
    /// <summary>Every report so far, expected ones included, oldest first.</summary>
    IReadOnlyList<CrashReport> All { get; }

    /// <summary>The reports of crashes during the running test, oldest first; all of them when no test is known.</summary>
    IReadOnlyList<CrashReport> ForCurrentTest { get; }

    /// <summary>
    /// The first crash that was neither expected nor accepted, or <see langword="null"/> if there is none. Every wait fails with this crash
    /// until it is accepted. Crashes after which the restart policy restarted the server appear only in <see cref="All"/>.
    /// </summary>
    CrashReport? FirstUnaccepted { get; }

    /// <summary>
    /// Expects an exit that neither the test nor the library causes directly, including one with exit code 0. If the instance is stopped,
    /// its next start may fail: that throws <see cref="InstanceCrashedException"/>, but does not fail the test. Dispose the result to end
    /// the expectation. If the exit has not come by then, the test fails, unless it has called <see cref="ExpectedCrash.AllowNoEffect"/>.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <exception cref="InstanceStateException">The instance is external.</exception>
    ExpectedCrash Expect(Instance instance);

    /// <summary>Adds lines to every later report, for example the failure points that are set.</summary>
    /// <param name="getDetails">Receives the crashed instance while the report is created, and must return within 2 s.</param>
    void AddDetails(Func<Instance, IEnumerable<string>> getDetails);

    /// <summary>
    /// Accepts all crashes so far, including those whose reports are not ready yet: waits work again, and crashed instances can be
    /// restarted. The directory is still kept.
    /// </summary>
    void Accept();
}
