using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Makes the controls of a sweep without an invariant: runs that have everything except the failure or the preemption. A few come first.
/// They cost time, so the others are made only where a difference needs explaining.
/// </summary>
/// <remarks>
/// There are four sorts of further controls. More runs of the same order find a value that changes only now and then. A run that waits
/// longer finds late work. Runs with a restart find what the application writes at every start. A run without the action finds the rows
/// that the idle application changes.
/// <para>
/// A sweep begins with two reference runs of each serial order. When a disturbed run differs from them, the sweep makes further reference
/// runs, for example with a longer wait or with a restart. If one of those shows the same difference, there is no finding.
/// </para>
/// <para>
/// The serial orders of a race sweep are reference runs too. They can cause a finding only if a background job or several parallel requests
/// of one action take part.
/// </para>
/// </remarks>
/// <param name="session">The sweep.</param>
/// <param name="verdict">Gets their results.</param>
internal sealed class ControlRuns(SweepSession session, DerivedVerdict verdict)
{
    /// <summary>Two runs of an order show which values are generated.</summary>
    private const int MinControls = 2;

    /// <summary>When controls disagree, so many show which rows all of them have.</summary>
    private const int ControlsAfterDisagreement = 5;

    /// <summary>A run that discovers a table does not count, and <see cref="ServerData"/> limits the discoveries.</summary>
    private const int MaxDiscoveryRuns = 12;

    /// <summary>So many further controls may a sweep spend on findings that look like chance.</summary>
    private const int MaxExtraControls = 16;

    /// <summary>The paths of the runs of each order, except those in which moved sequences were only tried.</summary>
    private readonly Dictionary<string, List<RunPath>> _paths = [];

    private readonly IdleRuns _idleRuns = new(session, verdict);
    private List<string> _orders = [];
    private TimeSpan _recoveryTimeout;
    private int _extraCount;
    private bool _hasRestarted;
    private bool _hasRepeatedOtherOrder;

    /// <summary>Runs one action of an order, and waits for the work that it starts. Default: until the system is idle.</summary>
    public Func<string, int, Task>? RunAction { get; set; }

    private SweepHost Host => session.Host;

    private bool AreCopies => session.Actions is { Count: > 1, AreCopies: true };

    /// <summary>Returns the shapes of the effects that all runs of some order have had, except the first, which may fill a cache.</summary>
    public HashSet<string> ListRegularEffects()
    {
        var regular = new HashSet<string>();
        foreach (var paths in _paths.Values)
        {
            regular.UnionWith(paths[^1].EffectShapes.Where(shape => paths.Skip(1).All(path => path.EffectShapes.Contains(shape))));
        }

        return regular;
    }

    /// <summary>Takes an undisturbed run that the sweep has made for another purpose as a control.</summary>
    /// <param name="order">The letters of the actions that have run so far.</param>
    /// <exception cref="SweepException">The callers were told something else than in the first run.</exception>
    public async Task AddAsync(string order)
    {
        var run = session.Observe();
        await verdict.AddControlAsync(order, run).ConfigureAwait(false);
        if (order.Length == session.Actions.Count)
        {
            AddPath(order, new RunPath(run));
        }
    }

    /// <summary>Makes the controls that are still missing, and derives the allowed results.</summary>
    /// <param name="recoveryTimeout">How long the option <c>Invariant</c> is retried.</param>
    /// <exception cref="SweepException">The controls are no specification.</exception>
    public async Task LearnAsync(TimeSpan recoveryTimeout)
    {
        _recoveryTimeout = recoveryTimeout;
        _orders = SerialOrders.List(session.Actions.Count, session.Actions.Count);
        _orders = AreCopies ? _orders[..1] : _orders;
        await MoveSequencesAsync().ConfigureAwait(false);
        var allowed = await FillAsync(MinControls).ConfigureAwait(false);
        if (await _idleRuns.ObserveAsync(allowed.Controls.SelectMany(control => control.Result.Rows)).ConfigureAwait(false))
        {
            allowed = Derive();
        }

        if (allowed.IrregularRows.Count > 0)
        {
            var late = allowed.Controls.SelectMany(control => Suspicions.FindLateEffects(control.Result, allowed)).ToList();
            var wereTooShort = await FindLateWorkAsync(late, _orders[0]).ConfigureAwait(false);
            await FillAsync(wereTooShort ? MinControls : ControlsAfterDisagreement).ConfigureAwait(false);
        }

        verdict.Confirm(AreCopies);
        NoteFirstRun();
        if (session.Actions.Count == 1)
        {
            if (session.Actions.Outcomes[0] is null)
            {
                // The last run was one without the action.
                await RunAsync("A").ConfigureAwait(false);
            }

            await RunActionAsync("A", 0).ConfigureAwait(false);
            await verdict.AddRepetitionAsync(session.Observe()).ConfigureAwait(false);
        }
    }

    /// <summary>Makes further controls, and judges a run again. What a control also shows is not the fault's doing.</summary>
    /// <param name="finding">What is wrong with the run.</param>
    /// <param name="isRare">Whether the same schedule does not always have this finding.</param>
    public async Task<Explanation> ExplainAsync(FindingException finding, bool isRare = false)
    {
        var (seen, current) = (finding.Seen, (FindingException?)finding);
        var order = _orders.Find(candidate => candidate.StartsWith(finding.Judgement.Nearest.Order, StringComparison.Ordinal))
            ?? _orders[0];
        if (await _idleRuns.ObserveAsync(finding.Judgement.Differences.Select(difference => difference.Row)).ConfigureAwait(false))
        {
            current = JudgeAgain(seen);
        }

        for (var count = 0; current is not null && (count == 0 || WantsControl(current, isRare)); count++)
        {
            _extraCount++;
            await RunAsync(order).ConfigureAwait(false);
            if (count == 0 && session.Actions.Count == 1 && DropLeftoverWork())
            {
                await RunAsync(order).ConfigureAwait(false);
            }

            current = JudgeAgain(seen);
        }

        // Orders with the same data are equally near, and the response may come from one whose token has not been seen to vary yet.
        if (current is { Level: SweepFindings.WrongResponse } && _orders is [var one, var other] && !_hasRepeatedOtherOrder)
        {
            _hasRepeatedOtherOrder = true;
            await RunAsync(order == one ? other : one).ConfigureAwait(false);
            current = JudgeAgain(seen);
        }

        if (current is not null && session.HasCrashed && !_hasRestarted && seen.Effects.Any(logged => logged.FollowsRestart))
        {
            await RestartAsync().ConfigureAwait(false);
            current = JudgeAgain(seen);
        }

        if (current is null)
        {
            return new Explanation(finding.InvariantFailure);
        }

        current.InvariantFailure = finding.InvariantFailure;
        var hasSurplus = current.Judgement.Differences.Exists(row => !row.IsExpected && row.Row.Kind != RowKind.Response);
        if (hasSurplus && await FindLateWorkAsync(Suspicions.FindLateEffects(seen, verdict.Allowed!, isRare), order).ConfigureAwait(false))
        {
            await FillAsync(MinControls).ConfigureAwait(false);
            return new Explanation(Failure: null) { NeedsRepetition = true };
        }

        return new Explanation(current);
    }

    /// <summary>Takes a run in which the actions did not overlap as a control, whatever its result.</summary>
    /// <param name="order">The letters of the actions in the order of the run.</param>
    /// <param name="result">Its result.</param>
    public void AddScheduled(string order, RunResult result)
    {
        verdict.AddScheduledControl(order, result, AreCopies);
        Derive();
    }

    /// <summary>
    /// A job that a failure has left waiting may outlive the reset, and run in the next control. That control would look like the very bug
    /// that the sweep is after, and would excuse it.
    /// </summary>
    /// <returns>Whether the last control was dropped.</returns>
    private bool DropLeftoverWork()
    {
        var allowed = verdict.Allowed!;
        var repeated = new HashSet<string>();
        verdict.DropControls(control =>
        {
            var effects = Suspicions.FindRepeatedEffects(control, allowed);
            repeated.UnionWith(effects);
            return effects.Count > 0;
        });
        if (repeated.Count > 0)
        {
            var text = $"work that a failure seems to have left for the run after it: {string.Join("; ", repeated)}";
            session.Coverage.AddGap(new SweepGap(GapKind.UnfinishedRun, text)
            {
                Subjects = [.. repeated.Select(effect => $"late {effect}")],
                Advice = $"Raise the option {nameof(SweepOptions.RecoveryTimeout)} above the delay of that work.",
            });
        }

        return repeated.Count > 0;
    }

    private bool WantsControl(FindingException finding, bool isRare) =>
        _extraCount < MinControls
            || (_extraCount < MaxExtraControls && (isRare || Suspicions.MayBeChance(finding.Judgement, verdict.Allowed!)));

    private FindingException? JudgeAgain(RunResult seen)
    {
        Derive();
        return verdict.Check(seen);
    }

    private AllowedResults Derive() => verdict.Derive(AreCopies);

    /// <summary>An action that assumes the new id 1 takes another path when its sequence has moved, so that is tried first.</summary>
    private async Task MoveSequencesAsync()
    {
        var hasMoved = false;
        foreach (var order in _paths.Keys.ToList())
        {
            if (!await KeepsPathAsync(order).ConfigureAwait(false))
            {
                verdict.Reader.MovesSequences = false;
                verdict.DropControls(control => control.Result.KeyRanges.Count > 0);
                return;
            }

            hasMoved |= verdict.Reader.HasMovedSequences;
        }

        verdict.DropControls(control => hasMoved && control.Result.KeyRanges.Count == 0);
    }

    /// <summary>Work that only the first run does, or only one in ten, must not count as another path, so there are two tries.</summary>
    private async Task<bool> KeepsPathAsync(string order)
    {
        for (var attempt = 0; attempt < MinControls; attempt++)
        {
            verdict.Reader.MovesSequences = true;
            var moved = await TryAsync(order).ConfigureAwait(false);
            if (!verdict.Reader.HasMovedSequences)
            {
                AddPath(order, moved);
                return true;
            }

            if (_paths[order].Exists(moved.IsSameAs))
            {
                return true;
            }

            verdict.DropControls(
                control => control.Result.KeyRanges.Count > 0 && order.StartsWith(control.Order, StringComparison.Ordinal));
            verdict.Reader.MovesSequences = false;
            await RunAsync(order).ConfigureAwait(false);
        }

        return false;
    }

    private async Task<AllowedResults> FillAsync(int count)
    {
        foreach (var order in _orders)
        {
            for (var runs = 0; verdict.CountControls(order) < count && runs < count + MaxDiscoveryRuns; runs++)
            {
                await RunAsync(order).ConfigureAwait(false);
            }
        }

        return Derive();
    }

    private async Task<bool> FindLateWorkAsync(IEnumerable<string> effects, string order)
    {
        if (!await session.LateWork.ExamineAsync(effects, _recoveryTimeout, () => RunAsync(order)).ConfigureAwait(false))
        {
            // The patient control may have waited for other work than the rest.
            Derive();
            return false;
        }

        verdict.DropControls(_ => true);
        return true;
    }

    /// <summary>Makes controls in which the application restarts, with and without the action.</summary>
    private async Task RestartAsync()
    {
        _hasRestarted = true;
        for (var round = 0; round < MinControls; round++)
        {
            await RestartAsync("").ConfigureAwait(false);
            await RestartAsync("A").ConfigureAwait(false);
            var allowed = Derive();
            if (allowed.All.Where(result => result.HasRestart).All(result => allowed.All.Any(plain => IsEqual(plain, result))))
            {
                verdict.DropControls(control => control.HasRestart);
                return;
            }
        }

        static bool IsEqual(AllowedResult plain, AllowedResult restarted) => !plain.HasRestart && plain.Order == restarted.Order
            && Multisets.FindUnequal([plain.Masked.Rows.Select(row => row.Text), restarted.Masked.Rows.Select(row => row.Text)]).Count == 0;
    }

    private async Task RestartAsync(string order)
    {
        do
        {
            Host.ShowProgress(session.Name, "an undisturbed run with a restart");
            await session.PrepareAsync().ConfigureAwait(false);
            if (order.Length > 0)
            {
                await RunActionAsync(order, 0).ConfigureAwait(false);
            }

            await session.Application!.KillAsync(Host.CancellationToken).ConfigureAwait(false);
            await session.Application.RestartAsync(Host.CancellationToken).ConfigureAwait(false);
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
            await verdict.AddControlAsync(order, session.Observe(), hasRestart: true).ConfigureAwait(false);
        }
        while (verdict.HasMissedData);
    }

    private async Task RunAsync(string order) => AddPath(order, await TryAsync(order).ConfigureAwait(false));

    private async Task<RunPath> TryAsync(string order)
    {
        Host.ShowProgress(session.Name, order.Length == 1 ? "an undisturbed run" : SerialOrders.Describe(order));
        await session.PrepareAsync().ConfigureAwait(false);
        Exception? failure = null;
        for (var length = 1; length <= order.Length; length++)
        {
            await RunActionAsync(order, order[length - 1] - 'A').ConfigureAwait(false);
            if (length == order.Length)
            {
                failure = await Host.WaitForInvariantAsync(_recoveryTimeout, session.CheckInvariantAsync).ConfigureAwait(false);
            }

            await verdict.AddControlAsync(order[..length], session.Observe()).ConfigureAwait(false);
        }

        return new RunPath(session.Observe()) { BreaksInvariant = failure is not null };
    }

    private async Task RunActionAsync(string order, int index)
    {
        await (RunAction?.Invoke(order, index) ?? session.Actions.RunAsync(index)).ConfigureAwait(false);
        if (RunAction is null || session.LateWork.IsExpected)
        {
            await session.WaitUntilSettledAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The first run counts too. If it differs from the later ones, those show what it has left behind, and not the action.
    /// </summary>
    private void AddPath(string order, RunPath path)
    {
        _paths.TryAdd(order, []);
        _paths[order].Add(path);
        var first = _paths[order][0];
        if (first.Statuses != path.Statuses)
        {
            var observation = $"the first undisturbed run got {first.Statuses}, and a later one {path.Statuses}";
            var text = $"{Refusals.Introduction}{observation}. {Refusals.AdviceOnMemory}";
            throw new SweepException(Host.Mask(text), [], path.Failure ?? first.Failure) { Observation = observation };
        }
    }

    private void NoteFirstRun()
    {
        var paths = _paths[_orders[0]];
        var once = paths[0].Effects.Except(paths.Skip(1).SelectMany(path => path.Effects)).ToList();
        if (once.Count > 0 && paths.Skip(1).Any(path => path.Effects.Count < paths[0].Effects.Count))
        {
            session.Coverage.AddGap(
                GapKind.IrregularWork, $"what only the first run did, because the application remembers it: {string.Join("; ", once)}");
        }
    }
}

/// <summary>What further controls have made of a finding.</summary>
/// <param name="Failure">What is still wrong; null for nothing.</param>
internal sealed record Explanation(Exception? Failure)
{
    /// <summary>Whether the run was judged too early, and must be made again.</summary>
    public bool NeedsRepetition { get; init; }
}
