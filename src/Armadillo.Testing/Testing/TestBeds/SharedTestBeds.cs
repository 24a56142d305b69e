using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// The topologies of one assembly that equal fixtures use together, or one after another. One is handed out until it becomes unusable. A
/// topology without a holder keeps running for the next fixture; it stops with the assembly, or when memory is short.
/// </summary>
/// <inheritdoc cref="Pool{TMember}" path="/param"/>
internal sealed class SharedTestBeds(TimeProvider time, Func<long> availableMemory, Action<string> warn)
{
    private readonly Pool<Entry> _pool = new(time, availableMemory, warn);
    private readonly Action<string> _warn = warn;

    /// <summary>Errors of topologies that were stopped without a holder. The end of the assembly reports them.</summary>
    private readonly Problems _problems = new();

    private readonly ConcurrentDictionary<Type, string> _withoutHandover = [];

    /// <summary>Returns a usable topology of an equal fixture, or starts the candidate.</summary>
    /// <param name="candidate">Started when no other topology will do, otherwise disposed.</param>
    /// <param name="identity">Decides which topologies fit the fixture.</param>
    /// <param name="claim">The class that the fixture serves; null unless the pool may grow for it.</param>
    /// <param name="cancellationToken">Cancels the wait, and the start when no other fixture waits for it.</param>
    /// <returns>Null when a further topology has failed to start. The caller tries again with a new candidate, and takes turns.</returns>
    public async Task<Hold?> TryTakeAsync(
        TestBed candidate, FixtureIdentity identity, PoolClaim? claim, CancellationToken cancellationToken)
    {
        WarnIfNotHandedOver(identity);
        var request = new PoolRequest<Entry>(Fits, isCopy => new Entry(candidate, identity, isCopy && claim is not null), claim)
        {
            IsExclusive = identity.IsHandedOver,
            MayBeHandedOver = MayHandOver(identity),
        };
        Entry? entry = null;
        try
        {
            entry = await _pool.JoinAsync(request, joined => joined.Fixtures.Add(identity), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (entry?.TestBed != candidate)
            {
                await ((IAsyncDisposable)candidate.Services).DisposeAsync().ConfigureAwait(false);
            }
        }

        var hold = new Hold(entry, identity, claim);
        try
        {
            await entry.StartTask.WaitAsync(cancellationToken).ConfigureAwait(false);
            return hold;
        }
        catch (Exception e)
        {
            var canTakeTurns = entry.TestBed.IsCopy && !identity.IsHandedOver && !cancellationToken.IsCancellationRequested
                && _pool.TryStopGrowing(Fits, $"another topology failed to start: {e.GetFirstLine()}");
            await AbandonAsync(hold).ConfigureAwait(false);
            if (canTakeTurns)
            {
                return null;
            }

            throw;
        }

        bool Fits(Entry other) => !other.TestBed.HasClassData && other.Fixtures.TrueForAll(identity.IsInPoolOf);
    }

    /// <inheritdoc cref="Pool{TMember}.NoteReady"/>
    public void NoteReady(Hold hold) => _pool.NoteReady(hold.Entry);

    /// <summary>Returns whether nothing is known against passing the servers of such a fixture on.</summary>
    public bool MayHandOver(FixtureIdentity identity) => !_withoutHandover.ContainsKey(identity.FixtureType);

    /// <summary>Spares the later fixtures of a type an attempt that would fail again.</summary>
    public void EndHandovers(FixtureIdentity identity, string reason) => _withoutHandover.TryAdd(identity.FixtureType, reason);

    public void WarnIfNotHandedOver(FixtureIdentity identity)
    {
        if (_withoutHandover.TryGetValue(identity.FixtureType, out var reason))
        {
            _warn($"[{identity.FixtureType.Name}] each class starts its own servers, because {reason}");
        }
    }

    /// <summary>Returns a topology. An unusable one stops when its last holder has returned it.</summary>
    public async Task ReturnAsync(Hold hold)
    {
        if (_pool.Leave(hold.Entry, hold.Claim, mustStop: entry => entry.IsUnusable))
        {
            await hold.TestBed.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops the topology of its only holder. Its place becomes free only afterwards, like its ports.</summary>
    public async Task StopAsync(Hold hold)
    {
        try
        {
            await hold.TestBed.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _pool.Leave(hold.Entry, hold.Claim, mustStop: static _ => true);
        }
    }

    /// <summary>Stops a topology that has turned out to be of no use. The end of the assembly reports its problems.</summary>
    public Task DiscardAsync(Hold hold) => _problems.TryAsync(() => StopAsync(hold));

    /// <summary>Stops a topology without a holder, to free memory.</summary>
    /// <returns>Whether there was one.</returns>
    public async Task<bool> StopIdleAsync()
    {
        if (_pool.Remove(entry => entry.Holders.Count == 0 && entry.StartTask.IsCompletedSuccessfully, maxCount: 1) is not [var idle])
        {
            return false;
        }

        // The topology that needs the memory is not to blame.
        await DisposeAsync(idle).ConfigureAwait(false);
        return true;
    }

    /// <summary>Stops all topologies, except those that belong to a fixture until it is disposed.</summary>
    /// <exception cref="AggregateException">Several did not stop cleanly; all errors are included.</exception>
    public async Task StopAsync()
    {
        var entries = _pool.Remove(entry => entry.Holders.Count == 0 || !entry.Starter.IsHandedOver);
        await Task.WhenAll(entries.Where(entry => entry.StartTask.IsCompletedSuccessfully).Select(DisposeAsync)).ConfigureAwait(false);
        _problems.ThrowIfAny();
    }

    private Task DisposeAsync(Entry entry) => _problems.TryAsync(() => entry.TestBed.DisposeAsync().AsTask());

    /// <summary>Ends a start that has failed or was cancelled, when the last fixture that waited for it gives up.</summary>
    private async Task AbandonAsync(Hold hold)
    {
        var entry = hold.Entry;
        if (!_pool.Leave(entry, hold.Claim, mustStop: left => hold.Identity.IsHandedOver || !left.StartTask.IsCompletedSuccessfully))
        {
            return;
        }

        await entry.Abandoned.CancelAsync().ConfigureAwait(false);
        await entry.StartTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (entry.StartTask.IsCompletedSuccessfully)
        {
            await DisposeAsync(entry).ConfigureAwait(false);
        }
    }

    /// <summary>The use of a topology by one fixture.</summary>
    internal sealed record Hold(Entry Entry, FixtureIdentity Identity, PoolClaim? Claim)
    {
        public TestBed TestBed => Entry.TestBed;

        /// <summary>Whether the topology was started for this fixture.</summary>
        public bool IsFirst => Entry.Starter == Identity;
    }

    [SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing that must be released.")]
    internal sealed class Entry : PoolMember
    {
        public Entry(TestBed testBed, FixtureIdentity starter, bool isCopy)
        {
            TestBed = testBed;
            Starter = starter;
            testBed.IsCopy = isCopy;
            StartTask = Task.Run(() => testBed.StartOrDisposeAsync(Abandoned.Token));
        }

        /// <summary>Cancels the start.</summary>
        public CancellationTokenSource Abandoned { get; } = new();

        public override TestBed TestBed { get; }

        public FixtureIdentity Starter { get; }

        /// <summary>The settings with which the application of the starter has run.</summary>
        public IReadOnlyCollection<(string Key, string? Value)> Configuration { get; set; } = [];

        /// <summary>All that have used it, because their data stays.</summary>
        public List<FixtureIdentity> Fixtures { get; } = [];
    }
}
