using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Gives the code of a set-up or teardown the shared servers to itself, and saves what a set-up has written to them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class SetUpServers(SetUp owner, LeaseQueue queue)
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly ConcurrentDictionary<TestBed, SetUpLease> _leases = [];
    private readonly SetUpHolds _holds = new(queue);
    private volatile SetUpAccess _access;

    public SetUpAccess Access
    {
        get => _access;
        set
        {
            _access = value;
            if (value != SetUpAccess.WholeClass)
            {
                _holds.StopKeeping();
            }
        }
    }

    public IEnumerable<SetUpLease> Leases => _leases.Values;

    public SetUpHolds Holds => _holds;

    public CheckedTestPause CheckedTestPause { get; } = new();

    public bool IsHoldingAny => !_holds.IsEmpty;

    public List<SetUpLease> OpenLeases => [.. _leases.Values.Where(lease => lease.IsOpen)];

    public SetUpLease? Find(TestBed testBed) => _leases.GetValueOrDefault(testBed);

    /// <summary>Takes the test bed from a test that has ended, if the next test of the class would otherwise need another reset.</summary>
    public bool TryKeep(TestBed testBed) => Find(testBed)?.Baseline is not null && _holds.TryKeep(testBed);

    /// <summary>Passes a test bed that the class has kept on to its next test.</summary>
    public bool TryLend(TestBed testBed) => Access == SetUpAccess.WholeClass && _holds.TryTake(testBed);

    /// <summary>Leaves the test beds that the class has kept, unless its next test takes them without waiting for anything.</summary>
    public void PrepareTest(IReadOnlyCollection<TestBed> exclusive)
    {
        if (Access == SetUpAccess.WholeClass)
        {
            _holds.LeaveUnlessAllHeld(exclusive);
        }
    }

    /// <summary>Waits until the code has the servers to itself, in the state that the set-up has reached so far.</summary>
    public async Task OpenAsync(IEnumerable<TestBed> testBeds)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        await OpenInOrderAsync([.. testBeds]).ConfigureAwait(false);
    }

    /// <summary>Runs work that enters a test bed itself. What the code has written there since the last save is dropped.</summary>
    public async Task RunWithoutServersAsync(TestBed testBed, Func<Task> workAsync)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        var open = OpenLeases.ConvertAll(lease => lease.TestBed);
        Find(testBed)?.Abandon();
        await CloseAsync(keepsServers: false).ConfigureAwait(false);
        await workAsync().ConfigureAwait(false);
        await OpenInOrderAsync([.. open, testBed]).ConfigureAwait(false);
    }

    /// <summary>Makes the present state of open servers a baseline.</summary>
    /// <param name="testBed">The servers.</param>
    /// <param name="isForAllTests">Whether the tests outside of the set-up get it, too.</param>
    /// <returns>False when the set-up does not have the servers.</returns>
    public Task<bool> TryCaptureAsync(TestBed testBed, bool isForAllTests) =>
        TryChangeBaselineAsync(testBed, lease => isForAllTests ? lease.SaveForAllAsync() : lease.SaveAsync());

    /// <summary>Runs work that leaves open servers at a baseline, and watches them from there.</summary>
    /// <returns>False when the set-up does not have the servers.</returns>
    public async Task<bool> TryChangeBaselineAsync(TestBed testBed, Func<SetUpLease, Task> changeAsync)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        return Find(testBed) is { IsOpen: true } lease && await TryGoOnAsync(lease, () => changeAsync(lease)).ConfigureAwait(false);
    }

    /// <summary>Saves and leaves all servers. The code gets them back when it asks its fixture for them.</summary>
    public async Task CloseAsync()
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        await CloseAsync(keepsServers: false).ConfigureAwait(false);
    }

    /// <summary>Saves what the set-up has written. Never throws; its tests fail instead.</summary>
    public async Task EndSetUpAsync()
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (owner.Phase == SetUpPhase.SettingUp)
        {
            await Task.WhenAll(owner.TopologiesWithFailurePoints.Select(topology => topology.Parts.HeldFailurePoints.EndSetUpAsync(owner)))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await SaveAllAsync().ConfigureAwait(false);
            owner.Phase = SetUpPhase.Testing;
        }

        await CloseAsync(keepsServers: Access == SetUpAccess.WholeClass).ConfigureAwait(false);
    }

    /// <summary>Leaves all servers. The next user resets what the teardown, or a set-up that has failed, has left there.</summary>
    public async Task EndAsync()
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (owner.Phase == SetUpPhase.Ended)
        {
            return;
        }

        owner.Phase = SetUpPhase.Ended;
        _holds.StopKeeping();
        await Task.WhenAll(owner.TopologiesWithFailurePoints.Select(topology => topology.Parts.HeldFailurePoints.EndAsync(owner)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        OpenLeases.FindAll(lease => !lease.KeepsTearDown).ForEach(lease => lease.Abandon());
        await CloseAsync(keepsServers: false).ConfigureAwait(false);
    }

    private static bool CanBeUsed(TestBed testBed) => testBed is { IsDisposed: false, NeedsReplacement: false, UnusableReason: null };

    private static async Task RecordFailureAsync(SetUpLease lease, Func<Task> saveAsync)
    {
        try
        {
            await saveAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // A crash is reported as such.
            lease.Failure ??= e is InstanceCrashedException ? null : e;
            lease.WasInterrupted |= e is InstanceCrashedException;
        }
    }

    private static async Task EndStallWatchAsync(SetUpLease lease)
    {
        if (lease.StallWatch is { } watch)
        {
            lease.StallWatch = null;
            await watch.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task OpenInOrderAsync(List<TestBed> testBeds)
    {
        while (owner.IsRunningCode && testBeds.Where(NeedsOpening).MinBy(testBed => testBed.Order) is { } next)
        {
            if (await TryOpenAsync(next).ConfigureAwait(false))
            {
                testBeds.RemoveAll(testBed => testBed == next);
                continue;
            }

            // Its holder waits for one of the others. Their data is saved, and restored when they are opened again.
            testBeds.AddRange(OpenLeases.Select(lease => lease.TestBed));
            await CloseAsync(keepsServers: false).ConfigureAwait(false);
        }

        await RestartStallWatchesAsync().ConfigureAwait(false);
    }

    /// <summary>Time that the library has spent is no stall.</summary>
    private async Task RestartStallWatchesAsync()
    {
        foreach (var lease in OpenLeases.Where(lease => _holds.Contains(lease.TestBed)))
        {
            await EndStallWatchAsync(lease).ConfigureAwait(false);
            lease.StallWatch = new StallWatch(lease.TestBed, watch => OnStalledAsync(lease, watch));
        }
    }

    /// <summary>Lets the others go on. The code gets the servers back when it asks its fixture for them.</summary>
    private async Task OnStalledAsync(SetUpLease lease, StallWatch watch)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (lease.StallWatch != watch)
        {
            return;
        }

        if (owner.OnceCalls.IsWorking)
        {
            // The other callers have declared that they wait for this work, however long it takes.
            await RestartStallWatchesAsync().ConfigureAwait(false);
            return;
        }

        await EndStallWatchAsync(lease).ConfigureAwait(false);
        await SaveAsync(lease).ConfigureAwait(false);
        lease.IsOpen = false;
        lease.Doubt = SetUpAdvice.Stalled(owner);
        owner.Run.WarnOnce($"[{lease.TestBed.Topology.Name}] warning: {lease.Doubt}");
        _holds.Leave(lease.TestBed);
    }

    private bool NeedsOpening(TestBed testBed)
    {
        if (testBed.IsDisposed || Find(testBed) is { IsOpen: true })
        {
            return false;
        }

        // A teardown has nothing to remove from a fresh topology.
        return owner.Phase == SetUpPhase.SettingUp || CanBeUsed(testBed);
    }

    /// <returns>False when the wait would be a deadlock.</returns>
    private async Task<bool> TryOpenAsync(TestBed testBed)
    {
        var lease = Find(testBed) ?? AddLease(testBed);
        if (_holds.IsBorrowed(testBed))
        {
            await lease.WatchAsync().ConfigureAwait(false);
            lease.IsOpen = true;
            return true;
        }

        if (Access == SetUpAccess.None)
        {
            if (!_holds.TryEnterNow(testBed))
            {
                NoteOverlap(lease);
                lease.IsOpen = true;
                return true;
            }
        }
        else if (!_holds.Contains(testBed) && !await _holds.TryEnterAsync(testBed).ConfigureAwait(false))
        {
            return false;
        }

        try
        {
            // Its fixture may have been disposed during the wait.
            if (NeedsOpening(testBed))
            {
                await lease.Data.SwitchAloneAsync(testBed, owner, CancellationToken.None).ConfigureAwait(false);
                await lease.WatchAsync().ConfigureAwait(false);
                lease.EntryCount = testBed.Access.EntryCount;
                lease.IsOpen = true;
            }
        }
        finally
        {
            if (!lease.IsOpen || Access == SetUpAccess.None)
            {
                _holds.Leave(testBed);
            }
        }

        return true;
    }

    private SetUpLease AddLease(TestBed testBed)
    {
        var lease = _leases[testBed] = new SetUpLease(owner, testBed, SetUpData.Of(testBed));
        lease.Data.Add(lease);
        return lease;
    }

    private void NoteOverlap(SetUpLease lease)
    {
        lease.Abandon();
        lease.Data.Store.NoteChange();
        if (owner.Phase == SetUpPhase.SettingUp)
        {
            lease.Doubt = SetUpAdvice.Overlapped(owner);
        }
    }

    private async Task CloseAsync(bool keepsServers)
    {
        CheckedTestPause.EndAll();
        await SaveAllAsync().ConfigureAwait(false);
        foreach (var lease in _leases.Values)
        {
            await EndStallWatchAsync(lease).ConfigureAwait(false);
            lease.IsOpen = false;
            if (!keepsServers || lease.Baseline is null)
            {
                _holds.Leave(lease.TestBed);
            }
        }
    }

    private async Task SaveAllAsync()
    {
        foreach (var lease in OpenLeases.Where(lease => lease.IsWatching))
        {
            await SaveAsync(lease).ConfigureAwait(false);
        }
    }

    private Task SaveAsync(SetUpLease lease) => RecordFailureAsync(lease, () => TryRunAloneAsync(lease, lease.SaveAsync));

    private async Task<bool> TryGoOnAsync(SetUpLease lease, Func<Task> saveAsync)
    {
        try
        {
            return await TryRunAloneAsync(lease, SaveAndWatchAsync).ConfigureAwait(false);
        }
        finally
        {
            await RestartStallWatchesAsync().ConfigureAwait(false);
        }

        async Task SaveAndWatchAsync()
        {
            await saveAsync().ConfigureAwait(false);
            await lease.WatchAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Runs work on open servers, unless they have stopped or other code has used them since they were opened.</summary>
    private async Task<bool> TryRunAloneAsync(SetUpLease lease, Func<Task> workAsync)
    {
        await EndStallWatchAsync(lease).ConfigureAwait(false);
        var testBed = lease.TestBed;
        if (!CanBeUsed(testBed))
        {
            lease.WasInterrupted = true;
            lease.Abandon();
            return false;
        }

        if (_holds.Contains(testBed) || _holds.IsBorrowed(testBed))
        {
            await workAsync().ConfigureAwait(false);
            return true;
        }

        try
        {
            if (!_holds.TryEnterNow(testBed) || lease.Origin is null || testBed.Access.EntryCount != lease.EntryCount + 1)
            {
                NoteOverlap(lease);
                return false;
            }

            lease.EntryCount++;
            await workAsync().ConfigureAwait(false);
            return true;
        }
        finally
        {
            _holds.Leave(testBed);
        }
    }
}
