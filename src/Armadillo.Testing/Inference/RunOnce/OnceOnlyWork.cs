using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.CompiledCode;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Gives other classes the data of a set-up's guarded work, if a server has counted a write while that work ran.</summary>
/// <param name="owner">The set-up.</param>
/// <param name="guards">The static state with which its code limits work to one run.</param>
[SuppressMessage("Design", "CA1001", Justification = "StopListening disposes the listener when the set-up ends.")]
internal sealed class OnceOnlyWork(SetUp owner, GuardWatch guards)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<SetUpLease, WriteTally> _tallies = [];
    private volatile TracedRequests? _requests;
    private volatile bool _hasStopped;
    private bool _hasBegun;

    /// <summary>Whether an application has begun its startup and not finished it.</summary>
    private bool _isApplicationStarting;

    public GuardWatch Guards => guards;

    public WorkStarts Starts => LazyInitializer.EnsureInitialized(ref field, () => new WorkStarts(guards));

    public bool IsListening => _requests is not null && !_hasStopped;

    /// <summary>Whether guarded work is complete, so that the next request is no part of it.</summary>
    public bool HasCompleted => IsListening && guards.HasCompleted;

    private int WriteCount => _tallies.Values.Sum(tally => tally.Count);

    private SetUpServers Servers => owner.Servers;

    /// <summary>Leaves out the work that was completed before the set-up had servers on which guards matter.</summary>
    public void OnOpened(bool isBeforeCode)
    {
        if (!_hasBegun && Servers.Leases.Any(UsesGuards))
        {
            // Code that is running may have set a flag for work that is still to come.
            _hasBegun = true;
            guards.SkipCompleted(isBeforeCode ? ServerEffect.MayWrite : ServerEffect.None);
        }
    }

    public void Listen(ITracedRequestObserver observer)
    {
        lock (_lock)
        {
            if (!_hasStopped && _hasBegun && !guards.IsEmpty)
            {
                _requests ??= new TracedRequests(observer);
            }
        }
    }

    /// <summary>From now on, guarded work lasts until the end of the set-up.</summary>
    public void StopListening()
    {
        lock (_lock)
        {
            if (!_hasStopped)
            {
                _hasStopped = true;
                _requests?.Dispose();
            }
        }
    }

    public Task BeginCountingAsync(SetUpLease lease, TopologyBaseline baseline)
    {
        var countsWrites = owner.Phase == SetUpPhase.SettingUp && lease.Mode == ClassSetUpMode.Automatic && !guards.IsEmpty;
        return GetTally(lease).BeginAsync(countsWrites ? baseline.Captured : [], lease.TestBed.CleanupTimeout);
    }

    public async Task<List<ServerChange>> CountChangesAsync(SetUpLease lease, ChangeWatch watch)
    {
        await GetTally(lease).ReadAsync().ConfigureAwait(false);
        var changes = await watch.FindChangesAsync(CancellationToken.None).ConfigureAwait(false);
        GetTally(lease).AddUncounted(changes);
        return changes;
    }

    /// <summary>Notes which writes precede guarded work. It never waits, because a save may be waiting for the caller.</summary>
    public Task CountWritesBeforeAsync(Sighting sighting) => Servers.RunInTurnAsync(canWait: false, async () =>
    {
        await CountWritesAsync().ConfigureAwait(false);
        Starts.Advance(sighting, WriteCount);
    });

    /// <summary>Keeps completed once-only work apart from what the set-up goes on to write for its own class. Never throws.</summary>
    /// <param name="canWait">False for a caller that may belong to a test for whose servers the set-up is waiting.</param>
    public Task SaveCompletedAsync(bool canWait) => Servers.RunInTurnAsync(canWait, async () =>
    {
        if (_isApplicationStarting || !HasCompleted)
        {
            return;
        }

        if (!(await Task.WhenAll(Servers.OpenLeases.Select(CanSaveNowAsync)).ConfigureAwait(false)).Contains(false))
        {
            await Servers.SaveAndGoOnAsync(application: null).ConfigureAwait(false);
            Share(ServerEffect.None);
        }
        else if (!await TryDismissAsync().ConfigureAwait(false))
        {
            StopListening();
        }
    });

    public Task OnApplicationStartingAsync() => Servers.RunInTurnAsync(canWait: true, async () =>
    {
        if (!_isApplicationStarting)
        {
            _isApplicationStarting = true;
            await Servers.SaveAndGoOnAsync(application: null).ConfigureAwait(false);
            Share(ServerEffect.None);
        }
    });

    public Task OnApplicationStartedAsync(ApplicationHost application) => Servers.RunInTurnAsync(canWait: true, async () =>
    {
        _isApplicationStarting = false;
        await Servers.SaveAndGoOnAsync(application).ConfigureAwait(false);
        Share(ServerEffect.StartsApplication);
        if (IsListening)
        {
            // Synchronous work starts no application.
            HookBoundary.Run(TracedRequests.Purpose, () =>
                Starts.Advance(Starts.Locate(new Lazy<List<RunningMethod>>([]), mayRunBesideSetUp: false), WriteCount));
        }
    });

    /// <summary>Ends the completed work. What the set-up has written must have been saved.</summary>
    /// <param name="finishedWork">For code that sets its guard first: the kind of work that is known to be over.</param>
    public void Share(ServerEffect finishedWork)
    {
        var completed = _hasBegun ? guards.TakeCompleted(finishedWork) : [];
        var writers = completed.FindAll(guard => Starts.HasWritten(guard, WriteCount));
        completed.ForEach(guard => Starts.Complete(guard, WriteCount));
        foreach (var lease in Servers.Leases)
        {
            writers.ForEach(guard => InferredWork.ShareGuarded(lease, guard));
        }
    }

    /// <summary>Where classes share their data, the guards decide whether a teardown counts.</summary>
    private static bool UsesGuards(SetUpLease lease) => !lease.TestBed.SharesData && lease.Mode != ClassSetUpMode.PerClass;

    /// <summary>A server without a kit is stopped for its copy, and an open transaction would be missing from any.</summary>
    private static async Task<bool> CanSaveNowAsync(SetUpLease lease) =>
        lease is { Mode: ClassSetUpMode.Automatic, Origin: { HasOnlyOwnKitServers: true } origin }
        && !origin.Servers.OfType<DataDirectoryBaseline>().Any()
        && !await origin.Topology.Activity.MayHavePendingWorkAsync(CancellationToken.None).ConfigureAwait(false);

    /// <summary>Ends the completed work without a save, if all servers say that it has written nothing.</summary>
    private async Task<bool> TryDismissAsync()
    {
        await CountWritesAsync().ConfigureAwait(false);
        var isCountComplete = Servers.Leases.All(lease => GetTally(lease).IsComplete);
        if (!isCountComplete || guards.ListCompleted().Exists(guard => Starts.HasWritten(guard, WriteCount)))
        {
            return false;
        }

        Share(ServerEffect.None);
        return true;
    }

    private WriteTally GetTally(SetUpLease lease) => _tallies.GetOrAdd(lease, static _ => new WriteTally());

    private Task CountWritesAsync() =>
        Task.WhenAll(Servers.Leases.Where(lease => lease.IsWatching).Select(lease => GetTally(lease).ReadAsync()));
}
