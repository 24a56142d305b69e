using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.RunOnce;

namespace Armadillo.Testing.TestLifetime.SetUps;

/// <summary>Gives other classes the data of a set-up's guarded work, if a server has counted a write while that work ran.</summary>
/// <param name="owner">The set-up.</param>
/// <param name="getLeases">Returns its leases.</param>
[SuppressMessage("Design", "CA1001", Justification = "StopListening disposes the listener when the set-up ends.")]
internal sealed class OnceOnlyWork(SetUp owner, Func<IEnumerable<SetUpLease>> getLeases)
{
    private readonly Lock _lock = new();
    private volatile TracedRequests? _requests;
    private volatile bool _hasStopped;
    private bool _hasBegun;

    public WorkStarts Starts => LazyInitializer.EnsureInitialized(ref field, () => new WorkStarts(owner.Guards));

    public bool IsListening => _requests is not null && !_hasStopped;

    /// <summary>Whether guarded work is complete, so that the next request is no part of it.</summary>
    public bool HasCompleted => IsListening && owner.Guards.HasCompleted;

    private int WriteCount => getLeases().Sum(lease => lease.Writes.Count);

    /// <summary>Leaves out the work that was completed before the set-up had servers on which guards matter.</summary>
    public void OnOpened(bool isBeforeCode)
    {
        if (!_hasBegun && getLeases().Any(lease => lease.UsesGuards))
        {
            // Code that is running may have set a flag for work that is still to come.
            _hasBegun = true;
            owner.Guards.SkipCompleted(isBeforeCode ? ServerEffect.MayWrite : ServerEffect.None);
        }
    }

    public void Listen(ITracedRequestObserver observer)
    {
        lock (_lock)
        {
            if (!_hasStopped && _hasBegun && !owner.Guards.IsEmpty)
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

    /// <summary>Asks the servers for their writes so far, which are not those of the work in a sighting.</summary>
    public async Task CountWritesBeforeAsync(Sighting sighting)
    {
        await CountWritesAsync().ConfigureAwait(false);
        Starts.Advance(sighting, WriteCount);
    }

    /// <summary>Notes that an application has started, and what it has written is saved. Synchronous work starts none.</summary>
    public void OnApplicationStarted() => HookBoundary.Run(TracedRequests.Purpose, () =>
    {
        if (IsListening)
        {
            Starts.Advance(Starts.Locate(new Lazy<List<RunningMethod>>([]), mayRunBesideSetUp: false), WriteCount);
        }
    });

    /// <summary>Ends the completed work without a save, if all servers say that it has written nothing.</summary>
    public async Task<bool> TryDismissAsync()
    {
        await CountWritesAsync().ConfigureAwait(false);
        var isCountComplete = getLeases().All(lease => lease.Writes.IsComplete);
        if (!isCountComplete || owner.Guards.ListCompleted().Exists(guard => Starts.HasWritten(guard, WriteCount)))
        {
            return false;
        }

        Share(ServerEffect.None);
        return true;
    }

    /// <summary>Ends the completed work. What the set-up has written must have been saved.</summary>
    /// <param name="finishedWork">For code that sets its guard first: the kind of work that is known to be over.</param>
    public void Share(ServerEffect finishedWork)
    {
        var completed = _hasBegun ? owner.Guards.TakeCompleted(finishedWork) : [];
        var writers = completed.FindAll(guard => Starts.HasWritten(guard, WriteCount));
        completed.ForEach(guard => Starts.Complete(guard, WriteCount));
        foreach (var lease in getLeases())
        {
            lease.Share(writers);
        }
    }

    private Task CountWritesAsync() => Task.WhenAll(getLeases().Where(lease => lease.IsWatching).Select(lease => lease.Writes.ReadAsync()));
}
