using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// A run without a failure, which finds the effects. In slow motion it holds each effect until the application can do no more, and
/// releases the newest first. A request that arrives while an effect is held does not depend on it, so the two can happen in either order.
/// </summary>
/// <param name="setting">What all runs of the sweep have in common.</param>
/// <param name="toHold">The effects of an earlier recording for slow motion; none for a run at full speed.</param>
internal sealed class RecordingScheduler(EffectSetting setting, IReadOnlyCollection<EffectId> toHold) : EffectScheduler(setting)
{
    /// <summary>A client that gives a held request up and sends it again would be followed forever.</summary>
    private const int MaxReleases = 500;

    private readonly List<WireRequest> _held = [];
    private readonly List<(int First, int Second)> _overlaps = [];
    private readonly HashSet<int> _overtaken = [];
    private readonly Dictionary<int, RecordedEffect> _byRequest = [];
    private readonly List<RecordedEffect> _effects = [];

    /// <summary>A poll that is held is followed by the next one, which would be the newest forever.</summary>
    private readonly HashSet<RequestPattern> _emptyPolls = [];

    private bool _hasResponded;
    private bool _isSlow = true;

    public List<RecordedEffect> ListEffects()
    {
        foreach (var (first, second) in _overlaps)
        {
            if (_byRequest.TryGetValue(first, out var one) && _byRequest.TryGetValue(second, out var other))
            {
                one.Overlaps.Add(other.Id);
                other.Overlaps.Add(one.Id);
            }
        }

        return [.. _effects];
    }

    protected override IEnumerable<Wait> Run()
    {
        Emit(new SweepCommand.StartAction(0));
        for (var releases = 0; releases < MaxReleases; releases++)
        {
            yield return Until(() => _held.Count > 0 || HasActionEnded);
            yield return Until(() => _held.Count > 0 || toHold.All(HasHappened), Timing.LateEffect);
            if (_held.Count == 0)
            {
                break;
            }

            yield return Do(WaitUntilStill());
            ReleaseNewest();
        }

        _isSlow = false;
        if (_held.Count > 0 || !HasActionEnded)
        {
            TimerDecisions.Add($"the effects after the first {MaxReleases} were recorded without holding them");
            _held.ForEach(request => Emit(new SweepCommand.Release(request.Id)));
            _held.Clear();
            yield return Until(() => HasActionEnded);
        }

        Emit(new SweepCommand.Finish());
    }

    protected override void Observe(SweepEvent happened)
    {
        base.Observe(happened);
        if (happened is SweepEvent.MarkPassed { Name: var name } && !IsChecking)
        {
            var id = new EffectId("", name, _effects.Count(effect => effect.Id.IsMarked && effect.Id.Name == name) + 1);
            _effects.Add(new RecordedEffect(id, new RequestPattern("", name, name)));
        }
    }

    protected override void OnResponded()
    {
        base.OnResponded();
        _hasResponded |= !IsChecking;
        _overtaken.UnionWith(_held.Select(held => held.Id));
    }

    protected override bool Holds(WireRequest request, EffectId id)
    {
        _overlaps.AddRange(_held.Select(held => (held.Id, request.Id)));
        var isPoll = _emptyPolls.Contains(request.Pattern) || Setting.Housekeeping.Resembles(request) || request.MayWait;
        if (!_isSlow || isPoll || !toHold.Contains(id))
        {
            return false;
        }

        Progress++;
        _held.Add(request);
        return true;
    }

    protected override void OnEffect(WireRequest request, EffectId id, bool wasAnnounced)
    {
        var effect = new RecordedEffect(id, request.Pattern)
        {
            Request = request,
            FollowsResponse = _hasResponded,
            IsOvertaken = _overtaken.Contains(request.Id),
            IsInBackground = HasActionEnded || _overtaken.Contains(request.Id),
            Outline = request.IsUnreadable ? RequestOutline.Of(request) : null,
            IsPoll = Setting.Housekeeping.Resembles(request),
            IsCommit = request.TransactionRole == TransactionRole.Commit,
            CanBeHeld = wasAnnounced && !request.MayWait,
        };
        _hasResponded = false;
        _effects.Add(effect);
        _byRequest[request.Id] = effect;
    }

    protected override void OnNoEffect(WireRequest request)
    {
        // The content tells such a poll from an action's call with the same pattern, which must still be held.
        if (request.Content is null || !Setting.Housekeeping.Resembles(request))
        {
            _emptyPolls.Add(request.Pattern);
        }
    }

    /// <summary>Many equal requests get points as a group, so their orders need not be tried one by one.</summary>
    private void ReleaseNewest()
    {
        var equal = _held.FindAll(held => held.Pattern == _held[^1].Pattern);
        foreach (var request in equal.Count >= SweepPoint.MinSeriesLength ? equal : [_held[^1]])
        {
            _held.Remove(request);
            Emit(new SweepCommand.Release(request.Id));
        }
    }
}
