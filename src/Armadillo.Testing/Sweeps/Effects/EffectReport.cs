using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The result of a run that has reached its point.</summary>
/// <param name="Failure">What is wrong; null for nothing.</param>
/// <param name="Rows">What has happened in a run with a wrong result.</param>
internal sealed record PointOutcome(Exception? Failure, List<SequenceRow> Rows)
{
    /// <summary>Whether the application got less time to recover than the test allows.</summary>
    public bool HadShortTimeout { get; init; }

    public string Events { get; init; } = "";
}

/// <summary>Collects the outcomes of a sweep of effects, and reports them.</summary>
internal sealed class EffectReport(SweepSession session, SweepOptions options, bool isCrash)
{
    /// <summary>The message lists the steps of so many points; the failure bundle has all.</summary>
    private const int MaxDetailedPoints = 3;

    private const string Invisible = "files and memory, and work that a timer starts after the system has become idle";

    private readonly List<string> _tried = [];
    private readonly List<string> _unreached = [];
    private readonly List<string> _unrecognized = [];
    private readonly List<(string Point, PointOutcome Outcome)> _broken = [];

    public bool HasFailed => _broken.Count > 0;

    /// <summary>Whether a wrong result has stayed wrong for the whole RecoveryTimeout.</summary>
    public bool HasWaitedInVain { get; set; }

    /// <summary>Whether anybody has sent a request while the sweep was waiting for a recovery, at any point.</summary>
    public bool HasSeenRequestInWait { get; set; }

    private SweepHost Host => session.Host;

    private string Subject => session.Application?.Name ?? "the test process";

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
            _broken.Insert(position < 0 ? _broken.Count : position, (point.Id, outcome));
        }
    }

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

        return new SweepException(Host.Mask(text.ToString()), []) { Observation = "its recordings have no lasting effect in common" };
    }

    /// <summary>Writes the summary of a sweep that has passed.</summary>
    /// <param name="total">The number of points that were planned.</param>
    /// <returns>The points that were tried.</returns>
    /// <exception cref="SweepException">A point has a wrong result, or was not reached.</exception>
    public IReadOnlyList<string> Finish(int total)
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
                Observation = Host.Mask($"points were recorded, but not reached again: {string.Join(", ", _unreached)}"),
            };
        }

        var summary = session.Summarize();
        var reservation = VerdictSummary.DescribeReservation(summary);
        text.AppendList($"{Holds}{reservation} after {Failure} at {SweepText.Count(_tried.Count, "point")}:", _tried);
        session.AppendVerdict(text, summary);
        session.Coverage.AppendTo(text, Invisible);
        session.Publish(summary, text);
        return new SweptPoints(_tried, summary);
    }

    private static bool IsMinor(PointOutcome outcome) => FindingException.IsMinor(outcome.Failure!);

    /// <summary>A request without an effect is shown after the failure if it is the retry of a lost one, or has got an error.</summary>
    private static List<SequenceRow> SelectRows(List<SequenceRow> rows)
    {
        var failure = rows.FindIndex(row => row.Style == RowStyle.Failure);
        var lost = rows.Where(row => row.Style == RowStyle.Lost).Select(row => (row.To, row.ShortText)).ToHashSet();
        return [.. rows.Where((row, index) => row.Style != RowStyle.Plain || (index > failure && ExplainsOutcome(row)))];

        bool ExplainsOutcome(SequenceRow row) =>
            lost.Contains((row.To, row.ShortText)) || row.Outcome is "0 rows" || row.Outcome.StartsWith("error", StringComparison.Ordinal);
    }

    private static string GetReplay(string point) =>
        $"new {nameof(SweepOptions)} {{ {nameof(SweepOptions.Only)} = {SweepText.Quote(point)} }}";

    private SweepException CreateFailure(int total)
    {
        var text = new StringBuilder(FindingException.Introduce(_broken[0].Outcome.Failure!));
        text.Append(CultureInfo.InvariantCulture, $" {Failure} at {_broken.Count} of {SweepText.Count(total, "point")}.");
        if (_tried.Count + _unreached.Count + _unrecognized.Count < total)
        {
            text.Append(" The sweep stopped there.");
        }

        var secrets = new ReportSecrets();
        _broken.ForEach(entry => secrets.Learn(entry.Outcome.Failure!, entry.Outcome.Rows, entry.Outcome.Events));
        var runs = _broken.ConvertAll(entry => secrets.Hide(
            new FailedRun(entry.Point, entry.Outcome.Rows, Host.Describe(entry.Outcome.Failure!), GetReplay(entry.Point))
            {
                Edges = (WireClients.Tests, null),
                Events = entry.Outcome.Events,
            }));
        foreach (var (index, run) in runs.Index())
        {
            text.Append("\n\n").Append(run.Title).Append(": ").Append(run.Verdict);
            if (index < MaxDetailedPoints)
            {
                AppendDetails(text, _broken[index].Outcome with { Rows = [.. run.Rows] });
            }

            if (Host.NamesOptions)
            {
                text.Append("\n  Replay: ").Append(run.Replay);
            }
        }

        if (Host.NamesOptions && _broken.Exists(entry => entry.Outcome.HadShortTimeout))
        {
            text.Append("\n\nAfter the first broken point, the application got only ").Append(SweepTiming.Format(Host.Timing.Silence))
                .Append(" to recover. Replay a later point to give it the whole RecoveryTimeout.");
        }

        AppendAdviceOnWaiting(text);
        if (_unreached.Count > 0)
        {
            text.AppendList("\nThese points were recorded, but not reached again:", _unreached);
        }

        SequenceDiagram.AddToBundle(Host, runs);
        var message = secrets.Hide(Host.Mask(text.ToString()));
        return new SweepException(message, _broken.ConvertAll(entry => entry.Point), _broken[0].Outcome.Failure)
        {
            Findings = _broken.Aggregate(SweepFindings.None, (all, entry) => all | FindingException.GetLevel(entry.Outcome.Failure!)),
            Failures = _broken.ConvertAll(entry => entry.Outcome.Failure!),
            DrawRuns = () => SequenceDiagram.DrawAll(runs, Host.GetMask(), showsReplay: false),
        };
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

    private void AppendDetails(StringBuilder text, PointOutcome outcome)
    {
        var rows = SelectRows(outcome.Rows);
        StepList.Append(text, rows, Host.GetMask());
        if (!rows.SkipWhile(row => row.Style != RowStyle.Failure).Any(row => row.Style == RowStyle.Effect))
        {
            text.Append("\n    no further effect");
        }

        (outcome.Failure as FindingException)?.AppendDetails(text);
        foreach (var line in (outcome.Failure as ApplicationExitException)?.Lines ?? [])
        {
            text.Append("\n  | ").Append(line);
        }
    }
}
