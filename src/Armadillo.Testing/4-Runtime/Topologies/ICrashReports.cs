namespace Armadillo.Testing;

/// <summary>
/// The crashes of a topology, and how a test expects one. An unexpected crash fails the running test;
/// an expected one does not.
/// </summary>
[ExclusiveAccess]
public interface ICrashReports
{
    /// <summary>Every report so far, expected ones included, oldest first.</summary>
    IReadOnlyList<CrashReport> All { get; }

    /// <summary>The reports of crashes during the running test, oldest first; all of them when no test is known.</summary>
    IReadOnlyList<CrashReport> ForCurrentTest { get; }

    /// <summary>
    /// The first crash that nobody expected or accepted; <see langword="null"/> when there is none. Until it is accepted, every wait fails with it. Crashes
    /// after which the restart policy started the server again are only in <see cref="All"/>.
    /// </summary>
    CrashReport? FirstUnaccepted { get; }

    /// <summary>
    /// Expects an exit of an instance that neither a test nor the library causes, also one with exit code 0 as after a soft shutdown. When it is stopped, its next
    /// start may fail: that throws <see cref="InstanceCrashedException"/>, but fails no test. Dispose the result to stop expecting it.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <exception cref="InstanceStateException">It is external.</exception>
    ExpectedCrash Expect(Instance instance);

    /// <summary>Adds lines to every later report, for example the failure points that are set.</summary>
    /// <param name="getDetails">Gets the crashed instance; called while the report is made, with 2 s to return.</param>
    void AddDetails(Func<Instance, IEnumerable<string>> getDetails);

    /// <summary>
    /// Accepts all crashes so far, including those whose reports are not ready yet: waits work again, and crashed instances can be
    /// restarted. The directory is still kept.
    /// </summary>
    void Accept();
}
