using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>The right of one test to use a topology: alone, or beside other tests that do not disturb its servers.</summary>
/// <remarks>It is created when the test has entered the test bed, which may have replaced the topology for it.</remarks>
internal sealed class TopologyLease
{
    private readonly LeaseRequest _request;

    /// <param name="request">What the test has asked for.</param>
    /// <param name="run">The test.</param>
    /// <param name="scope">Null for code that asks for resets without an adapter.</param>
    /// <param name="arguments">What the test class asks for; null when it has been created already.</param>
    public TopologyLease(LeaseRequest request, ITestRun run, TestScope? scope, TestServices? arguments)
    {
        _request = request;
        Topology = TestBed.Topology;
        Test = new LeasedTest(Topology, run, TestBed.WarnOnce) { IsReal = scope is not null };
        Cleanup = new StepCleanup(TestBed, Topology, Test);
        Steps = new TestSteps(request, Topology, Test, Cleanup, scope, arguments);
    }

    public TestBed TestBed => _request.TestBed;

    /// <summary>The topology of this test; the fixture may get another one later.</summary>
    public Topology Topology { get; }

    public LeasedTest Test { get; }

    public StepCleanup Cleanup { get; }

    public TestSteps Steps { get; }

    /// <summary>Whether other tests may use the topology at the same time.</summary>
    public bool IsShared => _request.IsShared;

    /// <inheritdoc cref="LeaseRequest.IsIsolated"/>
    public bool IsIsolated => _request.IsIsolated;

    /// <inheritdoc cref="LeaseRequest.IsPrecaution"/>
    public bool IsPrecaution => _request.IsPrecaution;

    /// <inheritdoc cref="TestBed.SharesData"/>
    public bool SharesData => TestBed.SharesData;

    /// <summary>Completes the cleanup of the test after a crash; null without an adapter.</summary>
    public CrashRecovery? Recovery { get; init; }

    /// <inheritdoc cref="TestResources.Created"/>
    public IReadOnlyList<(ITestResourceFactory Factory, object Resource)> Resources => Steps.Resources.Created;

    /// <summary>How often code has asked for a reset since the lease began.</summary>
    public int ResetCount { get; private set; }

    /// <summary>What the servers return to after the test; null when other tests use them at the same time.</summary>
    public TopologyBaseline? Baseline => IsShared ? null : TestBed.Baselines.GetActive(Topology);

    /// <summary>Returns the servers to the state that they had when the lease began. The lease goes on.</summary>
    /// <exception cref="InstanceCrashedException">A server has crashed.</exception>
    /// <exception cref="TestCleanupException">The reset failed.</exception>
    public async Task ResetAsync()
    {
        Topology.Parts.Use.ThrowIfShared("A reset");
        var end = new TestEnd(TestOutcome.Passed, failure: null);
        await Steps.RestoreAsync(end).ConfigureAwait(false);
        ResetCount++;
        Cleanup.RestartClock();
        ThrowIfFailed(end);
    }

    /// <summary>Runs the cleanup that a crash has prevented, after the crash has been accepted.</summary>
    /// <param name="run">Takes the place of the test, which has ended.</param>
    /// <exception cref="InstanceCrashedException">A server has crashed again.</exception>
    /// <exception cref="TestCleanupException">The cleanup failed.</exception>
    public async Task ResumeCleanupAsync(ITestRun run)
    {
        Test.Run = run;
        Cleanup.Resume();
        var end = new TestEnd(TestOutcome.Failed, failure: null);

        // The kits tell by this name what the test has created.
        Topology.Events.CurrentTest = run.Test.DisplayName;
        try
        {
            await Steps.ResumeCleanupAsync(end).ConfigureAwait(false);
        }
        finally
        {
            Topology.Events.CurrentTest = null;
        }

        ThrowIfFailed(end);
    }

    private void ThrowIfFailed(TestEnd end)
    {
        if (Cleanup.Crash is { } crash)
        {
            throw new InstanceCrashedException(crash);
        }

        end.Problems.ThrowIfAny();
    }
}
