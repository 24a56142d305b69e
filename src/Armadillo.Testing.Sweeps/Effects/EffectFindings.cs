using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The result of a run that has reached its point.</summary>
/// <param name="Failure">What is wrong; null for nothing.</param>
/// <param name="Rows">What has happened in a run with a wrong result.</param>
internal sealed record PointOutcome(Exception? Failure, List<SequenceRow> Rows)
{
    /// <summary>The requests behind <see cref="Rows"/>.</summary>
    public IReadOnlyList<RunLogEntry> Log { get; init; } = [];

    /// <summary>What the caller was told; null when the application has exited.</summary>
    public ActionOutcome? Told { get; init; }

    /// <summary>Whether the application got less time to recover than the test allows.</summary>
    public bool HadShortTimeout { get; init; }

    /// <summary>The result after the action was sent again; null when it was not.</summary>
    public RunResult? AfterRepetition { get; init; }

    public string Events { get; init; } = "";

    /// <summary>The requests that <see cref="Events"/> shows.</summary>
    public List<WireRequest> RequestsOfEvents { get; init; } = [];
}

/// <summary>A point whose run has a wrong result.</summary>
internal sealed record BrokenPoint(string Name, PointOutcome Outcome)
{
    public Exception Failure => Outcome.Failure!;

    /// <summary>Null for a broken invariant and for an exit.</summary>
    public FindingException? Finding => Failure as FindingException;
}

/// <summary>Writes the message of a sweep of effects that has failed, with one section for each bug that its points show.</summary>
/// <param name="host">The fixtures.</param>
/// <param name="broken">The points, the worst first.</param>
/// <param name="effects">The effects of an undisturbed run.</param>
internal sealed class EffectFindings(SweepHost host, IReadOnlyList<BrokenPoint> broken, IReadOnlyList<RecordedEffect> effects)
{
    /// <summary>A section lists the steps of so many points; the failure bundle has all.</summary>
    private const int MaxDetailedPoints = 3;

    private readonly ReportSecrets _secrets = new();

    /// <summary>For example <c>a crash of web</c>.</summary>
    public required string FailureName { get; init; }

    /// <inheritdoc cref="WireClients.ActionCaller"/>
    public required string CallerName { get; init; }

    /// <summary>The number of points that were planned.</summary>
    public required int PointCount { get; init; }

    public required bool HasStoppedEarly { get; init; }

    /// <param name="remarks">What follows the sections.</param>
    public SweepException ToException(string remarks)
    {
        foreach (var point in broken)
        {
            _secrets.Learn(point.Failure, point.Outcome.Rows, point.Outcome.RequestsOfEvents);
        }

        SequenceDiagram.AddToBundle(host, [.. broken.Select(ToRun)]);
        var parts = broken.GroupBy(point => FindLead(point.Outcome).Diagnosis?.Title).SelectMany(CreateParts).ToList();
        var message = string.Join("\n\n", parts.Select(part => part.Message)) + Hide(remarks);
        return new SweepException(message, [.. broken.Select(point => point.Name)], broken[0].Failure)
        {
            Findings = parts.Aggregate(SweepFindings.None, (all, part) => all | part.Findings),
            Failures = [.. broken.Select(point => point.Failure)],
            Parts = parts,
        };
    }

    /// <summary>A request without an effect is shown after the failure if it is the retry of a lost one, or has got an error.</summary>
    private static List<SequenceRow> SelectRows(IReadOnlyList<SequenceRow> rows)
    {
        var failure = rows.TakeWhile(row => row.Style != RowStyle.Failure).Count();
        var lost = rows.Where(row => row.Style == RowStyle.Lost).Select(row => (row.To, row.ShortText)).ToHashSet();
        return [.. rows.Where((row, index) => row.Style != RowStyle.Plain || (IsAfterFailure(index) && ExplainsOutcome(row)))];

        bool IsAfterFailure(int index) => index > failure || failure == rows.Count;

        bool ExplainsOutcome(SequenceRow row) => lost.Contains((row.To, row.ShortText))
            || row is { Response.RowCount: 0, Request.IsSql: true } or { Response.ErrorCode: not null, Request.IsOutgoing: false };
    }

    /// <summary>A client does not wait for a message, but one that it sends before it responds is still the work of the request.</summary>
    private static UsualEffect ToUsual(RecordedEffect effect) =>
        new(effect.Request!, effect.IsInBackground && (effect.Request!.HasResponse || effect.FollowsResponse)) { IsPoll = effect.IsPoll };

    private Lead FindLead(PointOutcome outcome)
    {
        if (outcome.Told is not { } told)
        {
            return Lead.None;
        }

        var usual = effects.Where(effect => effect is { Request: not null, Id.IsUncommitted: false }).Select(ToUsual).ToList();
        var evidence = new FailureEvidence(usual, outcome.Log, told, outcome.Failure!);
        var cutOff = evidence.Requests.Find(logged => logged.Fate != RequestFate.Completed);
        return new Lead(Diagnosis.TryFind(() => FailureDiagnoses.Find(evidence)), cutOff?.Request);
    }

    private FailedRun ToRun(BrokenPoint point)
    {
        var replay = $"new {nameof(SweepOptions)} {{ {nameof(SweepOptions.Only)} = {SweepText.Quote(point.Name)} }}";
        return _secrets.Hide(new FailedRun(point.Name, point.Outcome.Rows, host.Describe(point.Failure), replay)
        {
            Edges = (CallerName, null),
            Events = point.Outcome.Events,
        });
    }

    /// <summary>The points at which a retry helps get a milder verdict than the others of their bug, but have the same cause.</summary>
    private IEnumerable<SweepException> CreateParts(IEnumerable<BrokenPoint> bug)
    {
        string? cause = null;
        foreach (var points in bug.GroupBy(point => point.Finding is { NeedsRetry: true }).OrderBy(points => points.Key))
        {
            var part = CreatePart([.. points], cause);
            if (points.GroupBy(point => point.Finding?.Write?.Key).ToList() is [_, _, ..] byWrite)
            {
                part.PartsByWrite = byWrite.ConvertAll(same => CreatePart([.. same], cause: null));
            }

            cause = part.Cause;
            yield return part;
        }
    }

    /// <param name="points">The points.</param>
    /// <param name="cause">Null for that of the first point.</param>
    private SweepException CreatePart(List<BrokenPoint> points, string? cause)
    {
        var lead = FindLead(points[0].Outcome);
        var text = new StringBuilder(FindingException.Introduce(points[0].Failure));
        var count = points.DistinctBy(point => point.Name).Count();
        text.Append(CultureInfo.InvariantCulture, $" {FailureName} at {count} of {SweepText.Count(PointCount, "point")}.");
        if (HasStoppedEarly)
        {
            text.Append(" The sweep stopped there.");
        }

        var runs = points.ConvertAll(ToRun);
        foreach (var (index, run) in runs.Index())
        {
            text.Append("\n\n").Append(run.Title).Append(": ").Append(run.Verdict);
            if (index < MaxDetailedPoints)
            {
                AppendDetails(text, run, points[index].Failure);
            }

            if (host.NamesOptions)
            {
                text.Append("\n  Replay: ").Append(run.Replay);
            }
        }

        lead.Diagnosis?.AddTo(text, host.ActionName);
        return new SweepException(Hide(text.ToString()), points.ConvertAll(point => point.Name), points[0].Failure)
        {
            Findings = points.Aggregate(SweepFindings.None, (all, point) => all | FindingException.GetLevel(point.Failure)),
            Failures = points.ConvertAll(point => point.Failure),
            DrawRuns = () => new FindingCard(runs[0], points[0].Failure, lead, Hide)
                .Draw(SequenceDiagram.DrawAll(runs, host.GetMask(), showsReplay: false), remarks: []),
            Title = lead.Diagnosis is null ? null : Hide(lead.Diagnosis.Title),
            Cause = cause ?? lead.Diagnosis?.Cause,
            Location = lead.Location,
        };
    }

    private void AppendDetails(StringBuilder text, FailedRun run, Exception failure)
    {
        var rows = SelectRows(run.Rows);
        StepList.Append(text, rows, host.GetMask());
        if (!rows.SkipWhile(row => row.Style != RowStyle.Failure).Any(row => row.Style == RowStyle.Effect))
        {
            text.Append("\n    no further effect");
        }

        (failure as FindingException)?.AppendDetails(text);
        foreach (var line in (failure as ApplicationExitException)?.Lines ?? [])
        {
            text.Append("\n  | ").Append(line);
        }
    }

    private string Hide(string text) => _secrets.Hide(host.Mask(text));
}
