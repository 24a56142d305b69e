using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// The topologies of one assembly that fixtures with equal specs share. One is handed out until it becomes unusable. A topology
/// without a holder keeps running for the next fixture; it stops with the assembly, or when memory is short.
/// </summary>
internal sealed class SharedTestBeds
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    /// <summary>Errors of topologies that were stopped to free memory. The end of the assembly reports them.</summary>
    private readonly Problems _problems = new();

    /// <summary>Returns a usable topology with an equal spec, or starts the candidate. Two fixtures that ask at once get the same one.</summary>
    /// <param name="candidate">Started when there is no equal one, otherwise disposed.</param>
    /// <param name="identity">Decides which topologies fit the fixture.</param>
    /// <param name="writeProgress">Shows which topology is shared.</param>
    /// <param name="cancellationToken">Cancels the wait, and the start when no other fixture waits for it.</param>
    public async Task<TestBed> TakeAsync(
        TestBed candidate, FixtureIdentity identity, Action<string> writeProgress, CancellationToken cancellationToken)
    {
        Entry entry;
        bool isNew;
        lock (_lock)
        {
            var existing = _entries.FirstOrDefault(
                e => !e.IsUnusable && !e.TestBed.HasClassData && e.Fixtures.TrueForAll(identity.CanShareWith));
            isNew = existing is null;
            entry = existing ?? new Entry(candidate);
            entry.Fixtures.Add(identity);
            entry.HolderCount++;
            if (isNew)
            {
                _entries.Add(entry);
                entry.StartTask = candidate.StartOrDisposeAsync(entry.Abandoned.Token);
            }
        }

        if (!isNew)
        {
            await ((IAsyncDisposable)candidate.Services).DisposeAsync().ConfigureAwait(false);
        }

        try
        {
            await entry.StartTask.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await AbandonAsync(entry).ConfigureAwait(false);
            throw;
        }

        if (!isNew)
        {
            writeProgress($"[{entry.TestBed.Topology.Name}] shared, runs in {entry.TestBed.Topology.Workspace.Directory}");
        }
        else if (identity.Obstacle is { } obstacle)
        {
            writeProgress($"[{entry.TestBed.Topology.Name}] may not be shared: {obstacle}");
        }

        return entry.TestBed;
    }

    /// <summary>Returns a topology. An unusable one stops when its last holder has returned it.</summary>
    public async Task ReturnAsync(TestBed testBed)
    {
        lock (_lock)
        {
            var entry = _entries.FirstOrDefault(e => ReferenceEquals(e.TestBed, testBed));
            if (entry is null || --entry.HolderCount > 0 || !entry.IsUnusable)
            {
                return;
            }

            _entries.Remove(entry);
        }

        await testBed.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Keeps the topology of a fixture that had it to itself, for <see cref="TakeKept"/>.</summary>
    public void Keep(TestBed testBed, FixtureIdentity identity)
    {
        lock (_lock)
        {
            _entries.Add(new Entry(testBed) { Fixtures = { identity } });
        }
    }

    /// <summary>Hands over a kept topology that no application uses anymore; null when there is none.</summary>
    public TestBed? TakeKept(FixtureIdentity identity)
    {
        lock (_lock)
        {
            var kept = _entries.Find(entry =>
                entry.Fixtures.TrueForAll(identity.CanShareWith) && !entry.IsUnusable && !entry.TestBed.Topology.Activity.MayHaveHosts);
            return kept is not null && _entries.Remove(kept) ? kept.TestBed : null;
        }
    }

    /// <summary>Stops a kept topology that has turned out to be of no use. The end of the assembly reports its problems.</summary>
    public Task DiscardAsync(TestBed testBed) => _problems.TryAsync(() => testBed.DisposeAsync().AsTask());

    /// <summary>Stops a topology without a holder, to free memory.</summary>
    /// <returns>Whether there was one.</returns>
    public async Task<bool> StopIdleAsync()
    {
        Entry? idle;
        lock (_lock)
        {
            idle = _entries.FirstOrDefault(e => e.HolderCount == 0 && e.StartTask.IsCompletedSuccessfully);
            if (idle is null)
            {
                return false;
            }

            _entries.Remove(idle);
        }

        // The topology that needs the memory is not to blame.
        await _problems.TryAsync(() => idle.TestBed.DisposeAsync().AsTask()).ConfigureAwait(false);
        return true;
    }

    /// <summary>Stops all topologies.</summary>
    /// <exception cref="AggregateException">Several did not stop cleanly; all errors are included.</exception>
    public async Task StopAsync()
    {
        Entry[] entries;
        lock (_lock)
        {
            entries = [.. _entries.Where(e => e.StartTask.IsCompletedSuccessfully)];
            _entries.Clear();
        }

        await Task.WhenAll(entries.Select(entry => _problems.TryAsync(() => entry.TestBed.DisposeAsync().AsTask()))).ConfigureAwait(false);
        _problems.ThrowIfAny();
    }

    /// <summary>Ends a start that has failed or was cancelled, when the last fixture that waited for it gives up.</summary>
    private async Task AbandonAsync(Entry entry)
    {
        lock (_lock)
        {
            if (--entry.HolderCount > 0 || entry.StartTask.IsCompletedSuccessfully)
            {
                return;
            }

            _entries.Remove(entry);
        }

        await entry.Abandoned.CancelAsync().ConfigureAwait(false);
        await entry.StartTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (entry.StartTask.IsCompletedSuccessfully)
        {
            await _problems.TryAsync(() => entry.TestBed.DisposeAsync().AsTask()).ConfigureAwait(false);
        }
    }

    private sealed class Entry(TestBed testBed)
    {
        /// <summary>Cancels the start.</summary>
        public CancellationTokenSource Abandoned { get; } = new();

        public TestBed TestBed { get; } = testBed;

        /// <summary>All that have used it, because their data stays.</summary>
        public List<FixtureIdentity> Fixtures { get; } = [];

        public int HolderCount { get; set; }

        public Task StartTask { get; set; } = Task.CompletedTask;

        public bool IsUnusable => StartTask.IsCompletedSuccessfully ? TestBed.UnusableReason is not null : StartTask.IsFaulted || StartTask.IsCanceled;
    }
}
