using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>The right of one test to use a topology: alone, or beside other tests that do not disturb its servers.</summary>
/// <remarks>It is created when the test has entered the test bed, which may have replaced the topology for it.</remarks>
internal sealed class TopologyLease
{
    private int _releasedResourceCount;

    public TopologyLease(TestBed testBed, ITestRun run, bool isShared, TestScope? scope)
    {
        Scope = scope;
        TestBed = testBed;
        Topology = testBed.Topology;
        Test = new LeasedTest(Topology, run);
        Cleanup = new StepCleanup(testBed, Topology, Test);
        IsShared = isShared;
        ChangedRows = new ChangedRows(this);
        EndedConnections = new EndedConnections(Topology, testBed.Disconnections, Test, isShared);
        MainDatabaseCheck = new MainDatabaseCheck(this);
        Steps = TestSteps.Create(this);
    }

    public TestBed TestBed { get; }

    /// <summary>The topology of this test; the fixture may get another one later.</summary>
    public Topology Topology { get; }

    public LeasedTest Test { get; }

    public ITestRun Run => Test.Run;

    public StepCleanup Cleanup { get; }

    /// <summary>Whether other tests may use the topology at the same time.</summary>
    public bool IsShared { get; }

    /// <summary>Whether the test asks only for isolated resources, and so is shared with others even on servers that are reset.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>Whether the test has not declared the fixture, and has the servers only because it may know their address.</summary>
    public bool IsPrecaution { get; init; }

    /// <inheritdoc cref="TestBed.SharesData"/>
    public bool SharesData => TestBed.SharesData;

    /// <summary>False for the lease of code that asks for resets without an adapter. Nothing is judged then.</summary>
    public bool HasTest => Scope is not null;

    /// <summary>Null when the test class was created before the lease began.</summary>
    public TestServices? Arguments { get; init; }

    /// <summary>Null without a test.</summary>
    public TestScope? Scope { get; }

    /// <summary>The set-up of the test's class; null when the adapter knows none.</summary>
    public SetUp? SetUp => Scope?.Leases.SetUp;

    /// <summary>Completes the cleanup of the test after a crash; null without an adapter.</summary>
    public CrashRecovery? Recovery { get; init; }

    /// <summary>The isolated resources that the test has got.</summary>
    public List<(ITestResourceFactory Factory, object Resource)> Resources { get; } = [];

    public ChangedRows ChangedRows { get; }

    public EndedConnections EndedConnections { get; }

    public MainDatabaseCheck MainDatabaseCheck { get; }

    /// <summary>How often code has asked for a reset since the lease began.</summary>
    public int ResetCount { get; private set; }

    public IReadOnlyList<TestStep> Steps { get; }

    public int BegunStepCount { get; set; }

    /// <summary>What the servers return to after the test; null when other tests use them at the same time.</summary>
    public TopologyBaseline? Baseline => IsShared ? null : TestBed.Services.GetRequiredService<BaselineStore>().GetActive(Topology);

    /// <inheritdoc cref="TestBed.CleanupTimeout"/>
    public TimeSpan CleanupTimeout => TestBed.CleanupTimeout;

    /// <summary>Adds a warning that belongs to no test to the timeline. The console shows it once in a run.</summary>
    public void WarnOnce(string text)
    {
        text = Topology.HideSecrets(text);
        Topology.Events.Append(new Note(text));
        TestBed.WarnOnce?.Invoke($"[{Topology.Name}] warning: {text}");
    }

    /// <summary>Returns the servers to the state that they had when the lease began. The lease goes on.</summary>
    /// <exception cref="InstanceCrashedException">A server has crashed.</exception>
    /// <exception cref="TestCleanupException">The reset failed.</exception>
    public async Task ResetAsync()
    {
        Topology.Parts.Use.ThrowIfShared("A reset");
        var end = new TestEnd(TestOutcome.Passed, failure: null);
        await TestSteps.RestoreAsync(this, end).ConfigureAwait(false);
        ResetCount++;
        Cleanup.RestartClock();
        if (Cleanup.Crash is { } crash)
        {
            throw new InstanceCrashedException(crash);
        }

        end.Problems.ThrowIfAny();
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
            await TestSteps.ResumeCleanupAsync(this, end).ConfigureAwait(false);
        }
        finally
        {
            Topology.Events.CurrentTest = null;
        }

        if (Cleanup.Crash is { } crash)
        {
            throw new InstanceCrashedException(crash);
        }

        end.Problems.ThrowIfAny();
    }

    /// <summary>Removes the isolated resources of the test, each only once.</summary>
    public Task ReleaseResourcesAsync(TestOutcome outcome)
    {
        var remaining = Resources[_releasedResourceCount..];
        _releasedResourceCount += remaining.Count;
        return Task.WhenAll(
            remaining.Select(async entry => await entry.Factory.ReleaseAsync(entry.Resource, outcome).ConfigureAwait(false)));
    }

    /// <summary>Makes the cleanup keep what a set-up has saved since the lease began.</summary>
    public async Task FollowBaselineAsync()
    {
        foreach (var step in Steps.Where(step => step is Leftovers or BaselineReset))
        {
            await step.BeginAsync().ConfigureAwait(false);
        }
    }
}
