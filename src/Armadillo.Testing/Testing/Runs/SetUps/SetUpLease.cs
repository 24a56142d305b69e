using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>What one set-up has written to one topology. Its asynchronous methods need the topology for themselves.</summary>
internal sealed class SetUpLease(SetUp owner, TestBed testBed, SetUpData data)
{
    /// <summary>One entry for each time that the servers were found changed.</summary>
    private volatile Save[] _saves = [];
    private ChangeWatch? _watch;

    public Save[] Saves => _saves;

    public SetUp Owner => owner;

    public TestBed TestBed => testBed;

    public SetUpData Data => data;

    /// <summary>The baseline on which the set-up began; null before that.</summary>
    public TopologyBaseline? Origin { get; private set; }

    /// <summary>Whether the set-up or the teardown may be writing.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Null unless the code may be writing data that is kept.</summary>
    public ChangeWatch? Watch => _watch;

    /// <summary>Whether the code has asked for an address since the servers were last at a baseline.</summary>
    public bool HasGivenAddress { get; set; }

    public bool IsWatching => _watch is not null;

    /// <summary>Null unless the code of the set-up is running with the servers to itself.</summary>
    public StallWatch? StallWatch { get; set; }

    /// <summary>For a set-up that cannot hold the servers: how often they had been entered when it last looked at them.</summary>
    public long EntryCount { get; set; }

    /// <summary>Whether an application was running on the servers before the set-up began.</summary>
    public bool BeganBesideApplication { get; private set; }

    /// <summary>How many requests the topology had received when the set-up began.</summary>
    public long FirstRequestCount { get; private set; }

    /// <summary>How many it had received when the changes were last saved.</summary>
    public long LastRequestCount { get; private set; }

    /// <summary>Why the tests may lack what the set-up wrote, where nothing shows whether it wrote anything.</summary>
    public string? Doubt { get; set; }

    /// <summary>Whether the set-up has written while other tests could reset the servers. <see cref="Doubt"/> says why.</summary>
    public bool HasUnsavedWrites { get; set; }

    /// <summary>Why its data could not be saved; null when it could.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Whether the servers have crashed, or have become unusable otherwise, before its data was saved.</summary>
    public bool WasInterrupted { get; set; }

    /// <summary>The state after the set-up; null when it has written nothing.</summary>
    public TopologyBaseline? Baseline => _saves.LastOrDefault()?.After;

    public bool HasProvenWrites => _saves.Any(save => save.IsProven);

    /// <summary>A server whose only baseline now has the data of the set-up; null when there is none.</summary>
    public Instance? LeakedServer => _saves.Select(save => save.LeakedServer).FirstOrDefault(server => server is not null);

    /// <summary>The baselines that it may still need.</summary>
    public IEnumerable<TopologyBaseline> Baselines => _saves.SelectMany(save => new[] { save.Before, save.After });

    /// <summary>Whether it has written something outside of <c>OnceAsync</c>.</summary>
    public bool HasOwnWrites => _saves.Any(save => !save.IsDeclared);

    /// <summary>Whether all classes have its data. Its teardown then counts too, because the next set-up may rely on that.</summary>
    public bool KeepsTearDown => HasOwnWrites && _saves.Any(save => save.Before == save.After);

    public ClassSetUpMode Mode => testBed.Options.ClassSetUps;

    /// <summary>Whether the set-up is still running although it no longer has the servers to itself.</summary>
    public bool LosesWrites => owner.Phase == SetUpPhase.SettingUp && (IsWatching ? IsOverlapped : Doubt is not null);

    private bool IsOverlapped => IsWatching && owner.Servers.Access == SetUpAccess.None && !owner.Servers.Holds.IsBorrowed(testBed)
        && testBed.Access.EntryCount != EntryCount;

    /// <summary>Completes the baseline that the servers are at, and watches them from now on.</summary>
    public async Task WatchAsync()
    {
        if (testBed.SharesData)
        {
            // The set-up has the servers to itself only to be safe from the faults of tests.
            return;
        }

        var keepsChanges = owner.Phase == SetUpPhase.SettingUp || KeepsTearDown;
        var baseline = data.Store.GetActive(testBed.Topology);
        await baseline.ConfirmAsync(CancellationToken.None).ConfigureAwait(false);
        await CaptureAsync(baseline).ConfigureAwait(false);
        if (Origin?.Topology != baseline.Topology)
        {
            Origin = baseline;
            FirstRequestCount = baseline.Topology.Parts.Requests.Count;
            BeganBesideApplication = baseline.Topology.Activity.MayHaveHosts || baseline.GetApplications().Count > 0;
        }

        _watch = keepsChanges ? await ChangeWatch.BeginAsync(baseline, CancellationToken.None).ConfigureAwait(false) : null;
        HasGivenAddress = false;
        data.Store.NoteChange();
        if (keepsChanges && baseline.Servers.OfType<CallbackBaseline>().FirstOrDefault() is { } server)
        {
            Doubt ??= SetUpAdvice.ResetByCallback(owner, server.Instance);
        }
    }

    /// <summary>Looks at what a reset is about to remove from a set-up that is still running, and cannot hold other tests back.</summary>
    public async Task ExamineBeforeResetAsync(CancellationToken cancellationToken)
    {
        if (_watch is not { } watch || !LosesWrites)
        {
            return;
        }

        // An application or an earlier test could be the writer too.
        var hasApplication = testBed.Topology.Activity.MayHaveHosts || watch.Baseline.GetApplications().Count > 0;
        if (hasApplication || testBed.Access.EntryCount != EntryCount + 1)
        {
            return;
        }

        if ((await watch.FindChangesAsync(cancellationToken).ConfigureAwait(false)).Exists(change => change.IsProven))
        {
            Doubt = SetUpAdvice.Overlapped(owner);
            HasUnsavedWrites = true;
        }
    }

    /// <summary>Notes that the code of the set-up has changed rows, which only some drivers show.</summary>
    public void NoteWrite()
    {
        if (LosesWrites)
        {
            Doubt = IsOverlapped ? SetUpAdvice.Overlapped(owner) : Doubt;
            HasUnsavedWrites = true;
        }
    }

    /// <summary>Stops watching. The next user of the servers resets them.</summary>
    public void Abandon() => _watch = null;

    /// <summary>Stops watching, and saves what has changed as the baseline of the set-up's tests.</summary>
    public async Task SaveAsync()
    {
        if (Interlocked.Exchange(ref _watch, null) is not { } watch)
        {
            return;
        }

        var before = watch.Baseline;
        var isIdle = await WaitForApplicationsAsync(before).ConfigureAwait(false);
        var changes = await watch.FindChangesAsync(CancellationToken.None).ConfigureAwait(false);
        if (changes.Count == 0)
        {
            data.Store.Activate(before);
            return;
        }

        // A server with one baseline can only take the changes into it.
        var isForAll = Mode == ClassSetUpMode.Shared;
        var withOneBaseline = before.FindServersWithOneBaseline();
        var leaks = changes.FindAll(change => !isForAll && withOneBaseline.Contains(change.Server));
        var after = before;
        if (isForAll || leaks.Count > 0)
        {
            before.Discard();
        }
        else
        {
            after = data.Store.Add(before);
        }

        after.Topology.Parts.Use.HasCapturedData = true;
        await CaptureAsync(after, isIdle).ConfigureAwait(false);
        data.Store.Activate(after);
        var save = new Save(before, after)
        {
            IsProven = changes.Exists(change => change.IsProven),
            LeakedServer = leaks.Find(change => change.IsProven)?.Server.Instance,
        };
        _saves = [.. _saves, save];
        LastRequestCount = before.Topology.Parts.Requests.Count;
        if (save.LeakedServer is not null)
        {
            testBed.NoteClassData();
        }

    }

    /// <summary>Stops watching, and makes the present state the baseline on which the set-up began.</summary>
    public async Task SaveForAllAsync()
    {
        var origin = Origin!;
        _watch = null;
        _saves = [];
        origin.Content = data.Store.GetActive(origin.Topology).Content;
        origin.Discard();
        await CaptureAsync(origin).ConfigureAwait(false);
        data.Store.Activate(origin);
    }

    /// <summary>Stops watching, and brings the servers to a baseline. What has not been saved is lost.</summary>
    public async Task SwitchAsync(TopologyBaseline baseline)
    {
        _watch = null;
        var before = data.Store.GetActive(testBed.Topology);
        await data.RestoreAsync(testBed, baseline).ConfigureAwait(false);
        if (baseline != before)
        {
            _saves = [.. _saves, new Save(before, baseline) { IsProven = true, IsDeclared = true }];
        }
    }

    private async Task CaptureAsync(TopologyBaseline baseline, bool isIdle = false) => data.AddNotes(await baseline.Topology
        .CancelOnCrashAsync(token => baseline.CaptureAsync(isIdle, token), CancellationToken.None).ConfigureAwait(false));

    /// <summary>An application may still be working on the requests of the set-up.</summary>
    /// <returns>Whether a capture need not wait again.</returns>
    private async Task<bool> WaitForApplicationsAsync(TopologyBaseline baseline)
    {
        var activity = baseline.Topology.Activity;
        if (!ApplicationHosts.Alive.Any(activity.MayUse) && baseline.GetApplications().Count == 0)
        {
            return false;
        }

        var (lines, isIdle) = await activity.WaitForSetUpAsync(CancellationToken.None).ConfigureAwait(false);
        data.AddNotes(lines);
        return isIdle;
    }

    /// <summary>One change of the servers.</summary>
    /// <param name="Before">The baseline that they were at.</param>
    /// <param name="After">The baseline with the change. It is the same one if a changed server has room for only one.</param>
    internal sealed record Save(TopologyBaseline Before, TopologyBaseline After)
    {
        /// <summary>False when nothing can show whether the servers have changed.</summary>
        public bool IsProven { get; init; }

        public Instance? LeakedServer { get; init; }

        /// <summary>Whether it is the work of <c>OnceAsync</c>.</summary>
        public bool IsDeclared { get; set; }
    }
}
