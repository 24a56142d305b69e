using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>Collects the outcomes of a sweep of effects, and reports them.</summary>
internal sealed class EffectReport(SweepSession session, SweepOptions options, bool isCrash)
{
    private const string Invisible = "files and memory, and work that a timer starts after the system has become idle";

    private readonly List<string> _tried = [];
    private readonly List<string> _unreached = [];
    private readonly List<string> _unrecognized = [];
    private readonly List<BrokenPoint> _broken = [];

    /// <summary>The effects of an undisturbed run.</summary>
    public IReadOnlyList<RecordedEffect> Effects { get; set; } = [];

    public bool HasFailed => _broken.Count > 0;

    /// <summary>Whether a wrong result has stayed wrong for the whole RecoveryTimeout.</summary>
    public bool HasWaitedInVain { get; set; }

    /// <summary>Whether anybody has sent a request while the sweep was waiting for a recovery, at any point.</summary>
    public bool HasSeenRequestInWait { get; set; }

    private SweepHost Host => session.Host;

    private string Subject => session.Application?.Name ?? Host.ApplicationName ?? "the test process";

    private string Failure => isCrash ? $"a crash of {Subject}" : $"a lost response to {Subject}";

    private string Holds => session.Verdict is null ? "The invariant holds" : "The action happens completely or not at all";

    /// <param name="point">The point.</param>
    /// <param name="outcome">Null when it was not reached.</param>
    public void Add(SweepPoint point, PointOutcome? outcome)
    {
        (outcome is null ? _unreached : _tried).Add(point.Id);
        if (outcome?.Failure is not null)
        {
            // Wrong data and broken invariants come first.
            var position = IsMinor(outcome) ? -1 : _broken.FindIndex(entry => IsMinor(entry.Outcome));
            _broken.Insert(position < 0 ? _broken.Count : position, new BrokenPoint(point.Id, outcome));
        }
    }

    /// <summary>Returns whether an effect writes only what is not compared.</summary>
    public bool IsIgnored(RecordedEffect effect) => effect.Request is { } request && session.Verdict?.Ignored.CoversWrites(request) == true;

    /// <summary>Notes a point that was not found again on a new connection. It may be a part of the login, which can vary.</summary>
    public void AddUnrecognized(SweepPoint point)
    {
        _unrecognized.Add(point.Id);
        session.Coverage.AddGap(
            GapKind.Points, $"the point '{point.Id}', whose request could not be told from the login of its connection");
    }

    /// <summary>Returns the exception for a sweep that has no point to try.</summary>
    public SweepException CreateRefusal(List<SweepPoint> points)
    {
        var text = new StringBuilder();
        if (points.Count > 0)
        {
            text.Append("The action does not pass '").Append(options.Only).Append("'.");
            text.AppendList("It passes:", points.Select(point => point.Id));
        }
        else
        {
            text.Append("The action had no lasting effect through the connections of ").Append(Subject)
                .Append(", so the sweep proves nothing. An application must get its addresses from the fixture.");
            session.Coverage.AppendTo(text, Invisible);
        }

        return new SweepException(Host.Mask(text.ToString()), []) { Observation = "its copies have no write in common" };
    }

    /// <summary>Writes the summary of a sweep that has passed.</summary>
    /// <param name="total">The number of points that were planned.</param>
    /// <exception cref="SweepException">A point has a wrong result, or was not reached.</exception>
    public SweepSummary Finish(int total)
    {
        var text = new StringBuilder();
        if (HasFailed)
        {
            throw CreateFailure(total);
        }

        if (_unreached.Count > 0 || _tried.Count == 0)
        {
            text.Append("The sweep is incomplete. The action must have the same effects after each reset.");
            text.AppendList("These points were recorded, but not reached again:", _unreached.Concat(_unrecognized));
            text.AppendList($"{Holds} at:", _tried.DefaultIfEmpty("no other point"));
            throw new SweepException(Host.Mask(text.ToString()), [])
            {
                Observation = Host.Mask($"its copies did not get to these places for a failure again: {string.Join(", ", _unreached)}"),
            };
        }

        var summary = session.Summarize();
        summary.Tried = [.. _tried];
        var reservation = VerdictSummary.DescribeReservation(summary);
        text.AppendList($"{Holds}{reservation} after {Failure} at {SweepText.Count(_tried.Count, "point")}:", _tried);
        session.AppendVerdict(text, summary);
        session.Coverage.AppendTo(text, Invisible);
        session.Publish(summary, text);
        options.OnSummary?.Invoke(summary);
        return summary;
    }

    private static bool IsMinor(PointOutcome outcome) => FindingException.IsMinor(outcome.Failure!);

    private SweepException CreateFailure(int total)
    {
        var remarks = new StringBuilder();
        if (Host.NamesOptions && _broken.Exists(entry => entry.Outcome.HadShortTimeout))
        {
            remarks.Append("\n\nAfter the first broken point, the application got only ").Append(SweepTiming.Format(Host.Timing.Silence))
                .Append(" to recover. Replay a later point to give it the whole RecoveryTimeout.");
        }

        AppendAdviceOnWaiting(remarks);
        if (_unreached.Count > 0)
        {
            remarks.AppendList("\nThese points were recorded, but not reached again:", _unreached);
        }

        var findings = new EffectFindings(Host, _broken, [.. Effects.Where(effect => !IsIgnored(effect))])
        {
            FailureName = Failure,
            CallerName = session.Clients.ActionCaller,
            PointCount = total,
            HasStoppedEarly = _tried.Count + _unreached.Count + _unrecognized.Count < total,
        };
        return findings.ToException(remarks.ToString());
    }

    /// <summary>Only the user can rule out a repair. After a silent wait, the next may still have one that depends on a file.</summary>
    private void AppendAdviceOnWaiting(StringBuilder text)
    {
        var wait = Host.Deadlines.Scale(options.RecoveryTimeout);
        var wasSilent = !HasSeenRequestInWait && session.Housekeeping.Requests.Count == 0;
        if (Host.NamesOptions && HasWaitedInVain && wasSilent && wait > Host.Timing.Silence)
        {
            text.Append("\n\nThe sweep waited ").Append(SweepTiming.Format(wait))
                .Append(" for a repair, and saw no request. If no job repairs data later, RecoveryTimeout = TimeSpan.Zero fails sooner.");
        }
    }
}
