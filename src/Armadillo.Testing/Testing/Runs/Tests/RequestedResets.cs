using Armadillo.Testing.Baselines;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Captures the baseline of a topology and returns to it when code asks for that. Outside of the tests of an adapter, the time from the
/// capture on counts as one long test, whose cleanup each reset repeats.
/// </summary>
/// <param name="testBed">The topology.</param>
/// <param name="fixture">Name of the fixture, for messages.</param>
internal sealed class RequestedResets(TestBed testBed, string fixture)
{
    private TopologyLease? _lease;

    /// <summary>The baseline to which the lease returns.</summary>
    private TopologyBaseline? _baselineOfLease;

    /// <summary>The number of tests that had used the topology at the capture. Later ones may have changed what the baseline is.</summary>
    private int _testCount;

    /// <summary>Whether the next reset is the first one to the state at the start of the fixture.</summary>
    private bool _isFirstReset;

    /// <summary>Whether a reset has something to return to.</summary>
    public bool HasBaseline => _lease is not null || Baseline.State != BaselineState.Missing;

    private BaselineStore Store => testBed.Baselines;

    private TopologyBaseline Baseline => Store.Get(testBed.Topology);

    /// <summary>Captures a baseline unless there is one. The first test of an adapter replaces it, unless a reset has used it.</summary>
    public async Task CaptureProvisionallyAsync(CancellationToken cancellationToken)
    {
        if (!HasBaseline)
        {
            await RunAloneAsync(CaptureEnteredAsync, cancellationToken).ConfigureAwait(false);
        }

        async Task CaptureEnteredAsync()
        {
            if (!HasBaseline)
            {
                await BeginAsync(cancellationToken).ConfigureAwait(false);
                Baseline.MakeProvisional(hasOnlyFixtureData: false);
                testBed.ForgetKitState();
            }
        }
    }

    /// <summary>Makes the present state the baseline.</summary>
    public Task CaptureAsync(CancellationToken cancellationToken) => RunAloneAsync(
        async () =>
        {
            Baseline.Discard();
            Store.Activate(Baseline);
            testBed.ForgetKitState();
            await BeginAsync(cancellationToken).ConfigureAwait(false);
            ForbidReplacement();
        },
        cancellationToken);

    /// <summary>Does the same without making a provisional baseline final.</summary>
    public async Task UpdateAsync(CancellationToken cancellationToken)
    {
        var isFinal = Baseline.State == BaselineState.Final;
        testBed.Topology.Parts.Use.HasCapturedData = true;
        await CaptureAsync(cancellationToken).ConfigureAwait(false);
        testBed.ForbidReplacement($"Fresh servers would lack what {fixture}.OnceAsync has written.");
        if (!isFinal)
        {
            Baseline.MakeProvisional(hasOnlyFixtureData: false);
            testBed.ForgetKitState();
        }
    }

    /// <summary>Makes the present state the baseline, for a test that has the topology.</summary>
    public async Task CaptureAsync(TopologyLease lease, CancellationToken cancellationToken)
    {
        lease.Topology.Parts.Use.ThrowIfShared("Capturing the baseline");
        var baseline = lease.Baseline!;
        baseline.Discard();
        var lines = await lease.Topology.CancelOnCrashAsync(baseline.CaptureAsync, cancellationToken).ConfigureAwait(false);
        lines.ForEach(lease.Test.Report);
        ForbidReplacement();
    }

    /// <summary>Makes the provisional baseline the final one, because tests may have run since without an adapter's knowledge.</summary>
    public void KeepBaseline()
    {
        if (Baseline.State == BaselineState.Provisional)
        {
            Baseline.MakeFinal();
            _isFirstReset = true;
            testBed.NoteKitState();
        }
    }

    public async Task ResetAsync(CancellationToken cancellationToken)
    {
        var topology = testBed.Topology;
        await SetUpData.Of(testBed).EnterAsync(testBed, setUp: null, isShared: false, cancellationToken, cancellationToken)
            .ConfigureAwait(false);
        await RunAndLeaveAsync(ResetEnteredAsync).ConfigureAwait(false);
        if (testBed.NeedsReplacement)
        {
            // Entering replaces the topology.
            await RunAloneAsync(() => BeginAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
        }

        if (testBed.Topology != topology)
        {
            ConsoleLine.WriteAlways($"[{topology.Name}] was replaced by a fresh topology; read its connection strings again");
        }

        async Task ResetEnteredAsync()
        {
            if (_lease is null || _baselineOfLease != Store.GetActive(testBed.Topology) || _testCount != testBed.TestCount)
            {
                await BeginAsync(cancellationToken).ConfigureAwait(false);
            }

            await _lease!.ResetAsync().ConfigureAwait(false);
            if (Interlocked.Exchange(ref _isFirstReset, false) && Baseline.Reset.LastReport is { WasSlow: true })
            {
                ConsoleLine.WriteAlways($"[{topology.Name}] is back at its state after {fixture}.StartAsync. "
                    + "To keep what an application has created since, call CaptureBaselineAsync when it has started.");
            }

            // The next reset must not take the faults and suspensions before this one for new ones.
            testBed.Topology.Parts.Faults.BeginTest();
            testBed.Topology.Events.Append(new TestStarted { Test = $"the next test of {fixture}" });
        }
    }

    public void ForbidReplacement() =>
        testBed.ForbidReplacement($"Fresh servers would lack what {fixture}.CaptureBaselineAsync has captured.");

    private TopologyLease CreateLease(CancellationToken cancellationToken) =>
        new(new LeaseRequest(testBed, IsShared: false), new ConsoleRun(fixture, cancellationToken), scope: null, arguments: null);

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        _lease = null;
        var lease = CreateLease(cancellationToken);
        await TestSteps.BeginAsync([lease.Steps]).ConfigureAwait(false);
        _lease = lease;
        _baselineOfLease = lease.Baseline;
        _testCount = testBed.TestCount;
    }

    private async Task RunAloneAsync(Func<Task> workAsync, CancellationToken cancellationToken)
    {
        await testBed.EnterAsync(isShared: false, cancellationToken).ConfigureAwait(false);
        await RunAndLeaveAsync(workAsync).ConfigureAwait(false);
    }

    private async Task RunAndLeaveAsync(Func<Task> workAsync)
    {
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        finally
        {
            testBed.Leave();
        }
    }

    /// <summary>Represents the tests that run without an adapter. What a reset has to say goes to the console.</summary>
    private sealed class ConsoleRun(string fixture, CancellationToken cancellationToken) : ITestRun
    {
        public TestIdentity Test { get; } = new(fixture, $"a test of {fixture}");

        public CancellationToken CancellationToken => cancellationToken;

        public void WriteOutput(string text) => ConsoleLine.Write(text);

        public void Attach(string name, string path) => ConsoleLine.Write($"{name}: {path}");
    }
}
