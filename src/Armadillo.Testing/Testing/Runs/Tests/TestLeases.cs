using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>The leases of one test: those on the topologies that are known at its start, and those that it gets by first use.</summary>
/// <param name="queue">The other tests of the run.</param>
/// <param name="run">The test.</param>
/// <param name="test">Its scope.</param>
internal sealed class TestLeases(LeaseQueue queue, ITestRun run, TestScope test) : ITestTopologies
{
    private readonly Lock _lock = new();
    private readonly List<TopologyLease> _leases = [];

    /// <summary>The beginning of each lease that a first use has asked for.</summary>
    private readonly Dictionary<TestBed, Task> _firstUses = [];

    /// <summary>What the leases have found that ended before the test.</summary>
    private readonly List<Exception> _earlyProblems = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<bool>? _firstUseLock;
    private volatile bool _hasEnded;

    public bool HasEnded => _hasEnded;

    /// <summary>The set-up of the test's class; null when the adapter knows none.</summary>
    public SetUp? SetUp { get; init; }

    public IReadOnlyList<TopologyLease> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _leases];
            }
        }
    }

    /// <summary>The leases without those that the test has only as a precaution.</summary>
    public IEnumerable<TopologyLease> Declared => All.Where(lease => !lease.IsPrecaution);

    public IReadOnlyList<Topology> Current => [.. All.Select(lease => lease.Topology)];

    public Task Added => Volatile.Read(ref _added).Task;

    private ServerTurns Turns => LazyInitializer.EnsureInitialized(ref field, () => new ServerTurns(queue, this));

    public TopologyLease? Find(TestBed testBed) => All.FirstOrDefault(lease => lease.TestBed == testBed);

    /// <summary>Waits for the topologies that are known at the start. Their steps have yet to begin.</summary>
    /// <param name="requests">The topologies.</param>
    /// <param name="arguments">What the test class asks for.</param>
    public async Task AcquireAsync(IEnumerable<LeaseRequest> requests, TestServices arguments)
    {
        var ordered = requests.OrderBy(request => request.TestBed.Order).ToList();
        var mayWait = ordered.Exists(request => request.IsShared);
        SetUp?.Servers.PrepareTest(mayWait ? [] : ordered.ConvertAll(request => request.TestBed));

        while (All.Count < ordered.Count)
        {
            var request = ordered[All.Count];
            try
            {
                if (await TryAcquireAsync(request, arguments).ConfigureAwait(false) is null)
                {
                    // A running test needs one of the topologies that this one has, and this one has not begun.
                    Release(All, TestOutcome.Passed);
                    Turns.LeaveAll();
                }
            }
            catch (TopologyUnusableException) when (request.IsPrecaution)
            {
                // The servers were stopped or broken during the wait, and this test may have nothing to do with them.
                ordered.Remove(request);
            }
        }
    }

    /// <summary>Begins the steps on the topologies that are known at the start.</summary>
    public Task BeginStepsAsync() => TestSteps.BeginAsync([.. All.Select(lease => lease.Steps)]);

    /// <summary>Returns a task that completes when the test has a topology and its steps have begun.</summary>
    /// <param name="request">The topology.</param>
    /// <param name="isPrivate">Whether no other test can reach the fixture.</param>
    public Task AcquireByFirstUseAsync(LeaseRequest request, bool isPrivate)
    {
        var testBed = request.TestBed;
        lock (_lock)
        {
            if (_firstUses.TryGetValue(testBed, out var begun))
            {
                return begun;
            }

            if (_hasEnded || Find(testBed) is not null)
            {
                return Task.CompletedTask;
            }

            return _firstUses[testBed] = Task.Run(() => BeginByFirstUseAsync(request, isPrivate));
        }
    }

    /// <summary>Ends the lease on the topology of a fixture that the test disposes itself.</summary>
    public async Task ReturnAsync(TestBed testBed)
    {
        Task? begun;
        lock (_lock)
        {
            _firstUses.Remove(testBed, out begun);
        }

        if (begun is not null)
        {
            await begun.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (!testBed.IsStopping)
        {
            // Another fixture of the test class may share the topology.
            return;
        }

        if (Find(testBed) is { } lease)
        {
            var end = new TestEnd(TestOutcome.Passed, failure: null);
            await TestSteps.ExamineAsync([lease.Steps], end).ConfigureAwait(false);
            await TestSteps.EndAsync([lease.Steps], end).ConfigureAwait(false);
            Release([lease], end.Outcome);
            lock (_lock)
            {
                _earlyProblems.AddRange(end.Problems.All);
            }
        }
    }

    /// <summary>Ends the steps and all leases. Code that the test has left running gets no more. Never throws.</summary>
    /// <param name="end">How the test ended.</param>
    /// <param name="hasRun">False when the test did not get as far as its constructor.</param>
    public async Task EndAsync(TestEnd end, bool hasRun)
    {
        Task[] firstUses;
        lock (_lock)
        {
            _hasEnded = true;
            firstUses = [.. _firstUses.Values];
            _earlyProblems.ForEach(end.Problems.Add);
        }

        // The code that asked for a lease has got the exception of a failed beginning.
        await Task.WhenAll(firstUses).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var leases = All;
        List<TestSteps> steps = [.. leases.Select(lease => lease.Steps)];
        if (hasRun)
        {
            await TestSteps.ExamineAsync(steps, end).ConfigureAwait(false);
        }

        await TestSteps.EndAsync(steps, end).ConfigureAwait(false);
        Release(leases, end.Outcome);
        Turns.LeaveAll();
        if (_firstUseLock is { IsCompletedSuccessfully: true } entered && await entered.ConfigureAwait(false))
        {
            queue.Forget(this, queue.FirstUse);
            queue.FirstUse.Leave();
        }
    }

    private async Task BeginByFirstUseAsync(LeaseRequest request, bool isPrivate)
    {
        LibraryWork.Enter();
        if (!isPrivate && !request.IsShared)
        {
            await EnterFirstUseLockAsync().ConfigureAwait(false);
        }

        var lease = await TryAcquireAsync(request, arguments: null).ConfigureAwait(false);
        if (lease is null)
        {
            throw new TimeoutException(
                $"Another test has topology '{request.TestBed.Topology.Name}' and waits for a topology of this test. "
                + "Ask for all fixtures in the constructor of the test class; then tests get them in the same order.");
        }

        await TestSteps.BeginAsync([lease.Steps]).ConfigureAwait(false);
    }

    /// <summary>A test that would deadlock on this lock goes on without it.</summary>
    private Task<bool> EnterFirstUseLockAsync()
    {
        lock (_lock)
        {
            return _firstUseLock ??= queue.TryEnterAloneAsync(this, queue.FirstUse, run.CancellationToken);
        }
    }

    private async Task<TopologyLease?> TryAcquireAsync(LeaseRequest request, TestServices? arguments)
    {
        var testBed = request.TestBed;
        var canYield = arguments is not null;
        var turn = Turns.TryEnterAsync(request, canYield, beforeWait: () => SetUp?.Servers.PrepareTest([]), run.CancellationToken);
        if (!await turn.ConfigureAwait(false))
        {
            return null;
        }

        var recovery = CrashRecovery.Of(testBed);
        using var wait = new LockWait(this, testBed.Access, canYield, run.CancellationToken);
        var entering = EnterAsync(request, wait.Token);
        if (!await queue.WatchAsync(wait, entering).ConfigureAwait(false))
        {
            return null;
        }

        var lease = new TopologyLease(request, run, test, arguments) { Recovery = recovery };
        testBed.Reports.AddTest(run);
        lock (_lock)
        {
            _leases.Add(lease);
        }

        Interlocked.Exchange(ref _added, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        return lease;
    }

    private Task EnterAsync(LeaseRequest request, CancellationToken waitToken)
    {
        var (testBed, isShared) = request;
        var data = SetUpData.Of(testBed);
        if (SetUp is { } setUp && !isShared && setUp.Servers.TryLend(testBed))
        {
            return data.TakeOverAsync(testBed, setUp, run.CancellationToken);
        }

        return data.EnterAsync(testBed, SetUp, isShared, waitToken, run.CancellationToken);
    }

    private void Release(IReadOnlyList<TopologyLease> leases, TestOutcome outcome)
    {
        foreach (var lease in leases.Reverse())
        {
            if (outcome == TestOutcome.Failed)
            {
                // The messages of the test name files there, and are read after the run.
                lease.Topology.Workspace.Keep($"{run.Test.DisplayName} failed");
            }

            lock (_lock)
            {
                _leases.Remove(lease);
            }

            if (lease.Cleanup.Crash is not null && lease.Steps.HasAnyBegun)
            {
                lease.Recovery?.Add(lease);
            }

            lease.TestBed.Reports.RemoveTest(run);
            queue.Forget(this, lease.TestBed.Access);
            var isKeptByClass = _hasEnded && !lease.IsShared && SetUp?.Servers.TryKeep(lease.TestBed) is true;
            if (!isKeptByClass)
            {
                lease.TestBed.Leave();
            }
        }
    }
}
