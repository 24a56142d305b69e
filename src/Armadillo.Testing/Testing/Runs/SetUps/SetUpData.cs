using System.Collections.Concurrent;
using System.Collections.Immutable;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Knows what set-ups have written to the servers of one test bed. It picks the baseline for each test, and brings the servers to it.
/// </summary>
internal sealed class SetUpData(BaselineStore store)
{
    private readonly ConcurrentQueue<string> _notes = [];
    private ImmutableList<SetUpLease> _leases = [];
    private ImmutableList<SetUp> _users = [];
    private bool? _isReset;
    private bool? _hasKit;

    public BaselineStore Store => store;

    public OnceWorks OnceWorks { get; private set; } = new();

    /// <summary>Whether a set-up has had the servers. Until then, all tests have the baseline of the fixture.</summary>
    public bool IsInUse => !_leases.IsEmpty;

    /// <summary>Whether a set-up has changed the servers.</summary>
    public bool HasSaved => _leases.Exists(lease => lease.Baselines.Any());

    /// <summary>The set-ups that have written something, in the order in which they began.</summary>
    public IEnumerable<SetUpLease> Writers => _leases.Where(lease => lease.Baseline is not null);

    public static SetUpData Of(TestBed testBed) => testBed.Services.GetRequiredService<SetUpData>();

    /// <summary>Returns whether the servers have a baseline at all. Without one, all tests share what any code writes.</summary>
    public bool IsReset(TestBed testBed) => _isReset ??= store.Resets(testBed.Spec.ToTopologySpec());

    /// <summary>Returns whether a kit resets a server, and so can tell whether it has changed.</summary>
    public bool HasKit(TestBed testBed) => _hasKit ??= store.HasKit(testBed.Spec.ToTopologySpec());

    /// <summary>Returns whether tests are still to come that rely on what a set-up has done on a topology.</summary>
    public bool IsNeededOn(Topology topology) => _users.Exists(setUp => setUp.Phase != SetUpPhase.Ended && setUp.HasUsed(topology))
        || _leases.Exists(lease => lease.Baseline?.Topology == topology && IsNeeded(lease));

    /// <summary>Returns whether the servers have a baseline, and no crash has kept a set-up from saving its own.</summary>
    public bool HasAllBaselines(Topology topology) => store.HasCaptured(topology)
        && !_leases.Exists(lease => lease is { WasInterrupted: true, Owner.Phase: not SetUpPhase.Ended } && lease.Owner.HasUsed(topology));

    /// <summary>Notes that a set-up has asked for the servers, and forgets those that have ended.</summary>
    public void AddUser(SetUp setUp) =>
        ImmutableInterlocked.Update(ref _users, all => all.RemoveAll(other => other.Phase == SetUpPhase.Ended).Add(setUp));

    public void Add(SetUpLease lease) => ImmutableInterlocked.Update(ref _leases, all => all.Add(lease));

    /// <summary>Forgets the lease of one test. One lease stays, to show that the topology has several baselines.</summary>
    public void Remove(SetUpLease lease)
    {
        if (lease.LeakedServer is null && _leases.Exists(other => other != lease && other.Origin?.Topology == lease.Origin?.Topology))
        {
            ImmutableInterlocked.Update(ref _leases, all => all.Remove(lease));
        }
    }

    /// <summary>Notes that code outside of tests has changed rows. That counts for its set-up if the set-up cannot save them.</summary>
    public void NoteWrite(TestBed testBed)
    {
        if (_leases.Exists(lease => lease.LosesWrites) && HasKit(testBed))
        {
            SetUpScope.Current?.SetUp.Servers.Find(testBed)?.NoteWrite();
        }
    }

    /// <summary>Keeps lines for the output of the next test.</summary>
    public void AddNotes(List<string> lines) => lines.ForEach(_notes.Enqueue);

    public IEnumerable<string> TakeNotes()
    {
        while (_notes.TryDequeue(out var line))
        {
            yield return line;
        }
    }

    /// <summary>Returns what a set-up and its tests start with; null when no set-up has had the topology.</summary>
    /// <param name="topology">The current topology.</param>
    /// <param name="setUp">Null for a test whose class is not known.</param>
    public TopologyBaseline? FindBaseline(Topology topology, SetUp? setUp)
    {
        // A fresh topology has no baseline yet, and must not get one from a test that shares it with others.
        var ofFixture = _leases.Exists(lease => lease.Origin?.Topology == topology) ? store.Get(topology) : null;
        return (setUp?.Chain ?? [])
            .Select(owner => _leases.Find(lease => lease.Owner == owner && lease.Baseline?.Topology == topology)?.Baseline)
            .LastOrDefault(baseline => baseline is not null) ?? ofFixture;
    }

    /// <summary>Enters a test bed, and brings its servers to the baseline of a set-up's tests.</summary>
    /// <param name="testBed">The test bed.</param>
    /// <param name="setUp">Null for the baseline of the fixture.</param>
    /// <param name="isShared">Whether others may be inside at the same time. They are waited for if the servers must change.</param>
    /// <param name="waitToken">Cancels the wait.</param>
    /// <param name="cancellationToken">Cancels the reset.</param>
    public async Task EnterAsync(
        TestBed testBed, SetUp? setUp, bool isShared, CancellationToken waitToken, CancellationToken cancellationToken)
    {
        await testBed.EnterAsync(isShared, waitToken).ConfigureAwait(false);
        if (!NeedsSwitch(testBed, setUp))
        {
            return;
        }

        if (isShared)
        {
            testBed.Leave();
            await testBed.EnterAsync(isShared: false, waitToken).ConfigureAwait(false);
        }

        await SwitchOrLeaveAsync(testBed, () => SwitchAsync(testBed, setUp, cancellationToken)).ConfigureAwait(false);
        if (isShared)
        {
            testBed.Share();
        }
    }

    /// <summary>Does the same for a test to which its class has passed the test bed.</summary>
    public Task TakeOverAsync(TestBed testBed, SetUp setUp, CancellationToken cancellationToken) =>
        SwitchOrLeaveAsync(testBed, () => SwitchAloneAsync(testBed, setUp, cancellationToken));

    /// <summary>Replaces the topology if necessary, and brings it to the baseline of a set-up. The caller has it to itself.</summary>
    public async Task SwitchAloneAsync(TestBed testBed, SetUp setUp, CancellationToken cancellationToken)
    {
        await testBed.ReplaceIfNeededAsync(cancellationToken).ConfigureAwait(false);
        await SwitchAsync(testBed, setUp, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Brings the servers to a baseline in the middle of the code that has them to itself.</summary>
    /// <exception cref="TopologyUnusableException">That would take fresh servers.</exception>
    public async Task RestoreAsync(TestBed testBed, TopologyBaseline baseline)
    {
        if (!await TryRestoreAsync(testBed, baseline, ResetOccasion.BetweenClasses, CancellationToken.None).ConfigureAwait(false))
        {
            throw testBed.CreateReplacementException("Fresh servers cannot be started during OnceAsync.");
        }
    }

    /// <summary>Returns the servers to the baseline that they were at. If that fails, the test bed needs a replacement.</summary>
    public Task RestoreActiveAsync(TestBed testBed, CancellationToken cancellationToken) =>
        TryRestoreAsync(testBed, store.GetActive(testBed.Topology), ResetOccasion.AfterCrash, cancellationToken);

    /// <summary>Undoes and forgets what a fixture and its set-ups have written. If that fails, the test bed needs a replacement.</summary>
    public async Task RewindAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        var origin = store.GetOrigin(testBed.Topology);
        await TryRestoreAsync(testBed, origin, ResetOccasion.BetweenClasses, cancellationToken).ConfigureAwait(false);
        store.Rewind();
        _leases = [];
        _notes.Clear();
        OnceWorks = new OnceWorks();
    }

    private static async Task SwitchOrLeaveAsync(TestBed testBed, Func<Task> switchAsync)
    {
        try
        {
            await switchAsync().ConfigureAwait(false);
        }
        catch
        {
            testBed.Leave();
            throw;
        }
    }

    private static bool IsNeeded(SetUpLease lease) => lease.Owner.Phase != SetUpPhase.Ended;

    private bool NeedsSwitch(TestBed testBed, SetUp? setUp) =>
        IsInUse && FindBaseline(testBed.Topology, setUp) is { } baseline && !store.IsAt(baseline);

    private async Task SwitchAsync(TestBed testBed, SetUp? setUp, CancellationToken cancellationToken)
    {
        if (FindBaseline(testBed.Topology, setUp) is not { } baseline || store.IsAt(baseline))
        {
            return;
        }

        foreach (var lease in _leases.Where(lease => lease.Owner != setUp))
        {
            await lease.ExamineBeforeResetAsync(cancellationToken).ConfigureAwait(false);
        }

        if (await TryRestoreAsync(testBed, baseline, ResetOccasion.BetweenClasses, cancellationToken).ConfigureAwait(false))
        {
            store.DeleteExcept(_leases.Where(IsNeeded).SelectMany(lease => lease.Baselines).Concat(OnceWorks.Baselines));
        }
        else
        {
            await testBed.ReplaceIfNeededAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>False when the topology must be replaced.</returns>
    private async Task<bool> TryRestoreAsync(
        TestBed testBed, TopologyBaseline baseline, ResetOccasion occasion, CancellationToken cancellationToken)
    {
        store.NoteChange();
        var driver = new ResetDriver(testBed, baseline, occasion);
        var report = await driver.RunAsync(note => _notes.Enqueue(note.Describe()), cancellationToken).ConfigureAwait(false);
        if (report.NeedsFreshTopology)
        {
            return false;
        }

        if (report.Differences.Count > 0)
        {
            throw new ResetVerificationException(testBed.Topology.Name, report.Differences);
        }

        store.Activate(baseline);
        return true;
    }
}
