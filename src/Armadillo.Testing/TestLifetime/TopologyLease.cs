using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>The time in which a test may use a topology: alone, or beside others that do not disturb its servers.</summary>
/// <param name="testBed">The topology, which other tests use before and after.</param>
/// <param name="run">The test.</param>
/// <param name="isShared">Whether other tests may use it at the same time.</param>
internal sealed class Turn(TestBed testBed, ITestRun run, bool isShared) : TestStep
{
    private readonly Stack<Func<TestEnd, Task>> _resets = [];
    private Deadline? _cleanupDeadline;
    private CrashReport? _crashDuringCleanup;
    private bool _hasCleanupFailed;
    private bool _hasBegun;

    public TestBed TestBed => testBed;

    public ITestRun Run => run;

    public bool IsShared => isShared;

    /// <summary>Limit for the wait, when the test holds other turns out of order and so could wait forever. Default: none.</summary>
    public TimeSpan? WaitTimeout { get; init; }

    /// <summary>The topology of this test; the fixture may get another one later.</summary>
    public Topology Topology { get; private set; } = null!;

    /// <summary>What the servers return to after the test; null when other tests use them at the same time.</summary>
    public TopologyBaseline? Baseline => isShared ? null : testBed.Services.GetRequiredService<BaselineStore>().Get(Topology);

    /// <summary>The crash that fails the test; null when there is none.</summary>
    public CrashReport? Crash => Topology.CrashReports.FirstUnaccepted ?? _crashDuringCleanup;

    /// <summary>The time for all parts of the cleanup together.</summary>
    public TimeSpan CleanupTimeout =>
        Topology.Parts.Deadlines.Scale(testBed.Options.CleanupTimeout * Topology.Parts.SlowestInstanceMultiplier);

    public override async Task BeginAsync()
    {
        var deadline = WaitTimeout is { } timeout ? Deadline.After(timeout, testBed.Topology.Parts.Services.Time) : Deadline.Never;
        using var limit = deadline.CreateTokenSource(run.CancellationToken);
        try
        {
            await testBed.EnterAsync(isShared, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (limit.IsCancellationRequested && !run.CancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"Another test has topology '{testBed.Topology.Name}', and may be waiting for a topology of this test. "
                + "Ask for all fixtures in the constructor of the test class; then tests take their turns in the same order.",
                e);
        }

        Topology = testBed.Topology;
        _hasBegun = true;
        testBed.Reports.AddTest(run);
    }

    /// <summary>Begins the turn for a caller that has entered the topology itself, and that will leave it.</summary>
    public void BeginEntered() => Topology = testBed.Topology;

    /// <summary>Adds a part of the cleanup to <see cref="ResetAsync"/>. The last one that is added runs first.</summary>
    public void AddReset(Func<TestEnd, Task> resetAsync) => _resets.Push(resetAsync);

    /// <summary>Returns the servers to the state that they had when the turn began. The turn goes on.</summary>
    /// <exception cref="InstanceCrashedException">A server has crashed.</exception>
    /// <exception cref="TestCleanupException">The reset failed.</exception>
    public async Task ResetAsync()
    {
        Topology.Parts.Use.ThrowIfShared("A reset");
        var end = new TestEnd(TestOutcome.Passed, failure: null);
        foreach (var resetAsync in _resets)
        {
            await resetAsync(end).ConfigureAwait(false);
        }

        _cleanupDeadline = null;
        if (Crash is { } crash)
        {
            throw new InstanceCrashedException(crash);
        }

        end.Problems.ThrowIfAny();
    }

    public override Task EndAsync(TestEnd end)
    {
        if (_hasBegun)
        {
            if (end.Outcome == TestOutcome.Failed)
            {
                // Its messages name files there, and are read after the run. Only the last step knows every reason to fail.
                Topology.Workspace.Keep($"{run.Test.DisplayName} failed");
            }

            testBed.Reports.RemoveTest(run);
            testBed.Leave();
        }

        return Task.CompletedTask;
    }

    /// <summary>
    /// Runs a part of the cleanup. After a crash, or when an earlier part has failed, the others are omitted, and the next test gets a fresh topology or none.
    /// </summary>
    public async Task CleanUpAsync(TestEnd end, Func<CancellationToken, Task> cleanUpAsync)
    {
        if (_hasCleanupFailed || Crash is not null)
        {
            return;
        }

        var timeout = CleanupTimeout;
        _cleanupDeadline ??= Deadline.After(timeout, Topology.Parts.Services.Time);
        using var timeoutSource = _cleanupDeadline.Value.CreateTokenSource(CancellationToken.None);
        try
        {
            await cleanUpAsync(timeoutSource.Token).ConfigureAwait(false);
        }
        catch (InstanceCrashedException e)
        {
            _crashDuringCleanup = e.Report;
        }
        catch (Exception e)
        {
            _hasCleanupFailed = true;
            var cause = e is OperationCanceledException && timeoutSource.IsCancellationRequested
                ? new TimeoutException($"it took longer than {timeout.TotalSeconds:0.#} s.", e)
                : e;
            var message = Topology.Parts.Secrets.ApplyWithNewFiles(cause.Message);
            if (testBed.DiffersFromSpec)
            {
                run.WriteOutput($"[{Topology.Name}] the cleanup was not completed; the next test gets a fresh topology: {message}");
                return;
            }

            testBed.MarkUnusable($"the cleanup after {run.Test.DisplayName} failed: {message}");
            end.Problems.Add(new TestCleanupException(Topology.Name, message, cause));
        }
    }
}
