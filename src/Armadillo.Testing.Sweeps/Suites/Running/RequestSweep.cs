using System.Net;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Runs one of the existing sweeps on copies of recorded requests.</summary>
/// <param name="host">The fixtures, which are reset to the data before one of the requests.</param>
/// <param name="isQuiet">Whether the application sends nothing while it is idle.</param>
/// <param name="accepted">The findings that do not end a sweep.</param>
/// <param name="ledger">Has the settings of the verdicts.</param>
internal sealed class RequestSweep(SweepHost host, bool isQuiet, AcceptedFindings accepted, SuiteLedger ledger)
{
    private const string RetryWarning =
        $"This is a warning, and does not fail the run, because {nameof(ArmadilloOptions.SweepCallerRepeats)} is set.";

    /// <summary>A suite has many routes, and orders with one preemption find most races.</summary>
    private static readonly RaceOptions _raceOptions =
        new() { MaxPreemptions = 1, MaxOrders = 200, TimeBudget = TimeSpan.FromMinutes(2), FreeRuns = 5 };

    private readonly HashSet<AcceptedFinding> _used = [];
    private volatile bool _wasThrottled;

    /// <param name="kind">One of <see cref="SweepKinds"/>.</param>
    /// <param name="requests">One request, which races against its copy, or two.</param>
    /// <returns>One result for each finding, or else one for the whole sweep.</returns>
    public async Task<IReadOnlyList<RouteSweep>> RunAsync(string kind, List<LiveRequest> requests)
    {
        var sweep = new RouteSweep([.. requests.Select(request => request.Route)], kind, RouteVerdict.Passed, "");
        var collected = new CollectedFindings(finding => FindingSignature.Of(finding, areCopies: requests.Count == 1));
        var rules = new VerdictRules { SharedIgnore = ledger.Ignored, WritesOnlyIgnoredData = requests is [{ IsSweptForResponses: true }] };
        var subject = new SweepSubject(requests.ConvertAll(CreateAction), Application: null, rules)
        {
            IsKnownToBeQuiet = isQuiet,
            IsAccepted = finding => IsAccepted(sweep, finding) || collected.IsSkipped(finding),
            Collected = collected,
            RepeatsAfterFindings = true,
            AreInterchangeable = requests.Count == 1,
        };
        try
        {
            var summary = await (kind == SweepKinds.Races ? RaceAsync(subject, requests) : LoseResponsesAsync(subject, requests[0]))
                .ConfigureAwait(false);
            if (collected.Reports.Count == 0)
            {
                return [ToPass(sweep, summary)];
            }
        }
        catch (SweepException e) when (e.Findings != SweepFindings.None)
        {
            collected.Reports.Add(e);
        }
        catch (Exception e) when (collected.Reports.Count > 0)
        {
            // What has ended the sweep does not make its findings less true.
            var reason = (e as SweepException)?.Observation ?? e.GetFirstLine();
            collected.Gaps.Add(new SweepGap(GapKind.Orders, $"the rest of the sweep: {reason}"));
        }
        catch (SweepException e)
        {
            var gap = new SweepGap(GapKind.Request, host.Mask(e.Observation));
            return [RouteSweep.LeftOut(sweep.Routes, gap) with { Sweep = kind, HasWritten = !rules.WritesOnlyIgnoredData }];
        }

        var gaps = collected.Gaps.ConvertAll(gap => new SweepGap(gap.Kind, host.Mask(gap.Observation)));
        var parts = collected.Reports.SelectMany(report => report.Parts);
        return [.. parts.Select(part => ToFinding(sweep with { Gaps = gaps }, part, requests))];
    }

    private static RouteVerdict ToVerdict(SweepException report)
    {
        if (report.Failures is [FindingException { NeedsRetry: true }, ..])
        {
            return RouteVerdict.NeedsRetry;
        }

        var findings = report.Findings;
        if (findings.HasFlag(SweepFindings.WrongData))
        {
            return RouteVerdict.WrongData;
        }

        return findings.HasFlag(SweepFindings.WrongResponse) ? RouteVerdict.WrongResponse : RouteVerdict.ServerError;
    }

    private static string NameWrongCall(ResultRow call) => $"call to {call.Server}.{call.Delivery!.Name} that does not match the data";

    private Func<CancellationToken, Task> CreateAction(LiveRequest request) => token => SendAsync(request, token);

    private async Task<HttpResponseMessage> SendAsync(LiveRequest request, CancellationToken cancellationToken)
    {
        var (response, _) = await request.SendAsync(cancellationToken).ConfigureAwait(false);
        if (response.StatusCode == HttpStatusCode.TooManyRequests)
        {
            _wasThrottled = true;
        }

        return response;
    }

    /// <summary>The race of a request with its copy also finds out whether it leaves work behind.</summary>
    private async Task<SweepSummary> RaceAsync(SweepSubject subject, List<LiveRequest> requests)
    {
        var watch = isQuiet && requests.Count == 1 ? new SilenceCheck(sharesQuietPeriod: false) : null;
        var race = subject with { Actions = [subject.Actions[0], subject.Actions[^1]], Silence = watch };
        var result = await RaceSweep.RunAsync(host, race, _raceOptions).ConfigureAwait(false);
        requests[0].IsOverWithResponse |= watch is { HasHeld: true };
        return result.Summary;
    }

    /// <summary>
    /// Does not repeat the waits of the race, whose undisturbed runs were the same: this request and its repetition, from the same data.
    /// That says nothing of other requests to its route. And runs without waits prove less, because one may cancel the timer of another.
    /// </summary>
    private async Task<SweepSummary> LoseResponsesAsync(SweepSubject subject, LiveRequest request)
    {
        if (request.IsOverWithResponse)
        {
            var shared = new SilenceCheck(sharesQuietPeriod: true);
            try
            {
                return await LoseResponsesAsync(subject with { Silence = shared }).ConfigureAwait(false);
            }
            catch (SweepException) when (!shared.HasHeld)
            {
                // Whatever those runs have shown may be the result of their haste.
                _wasThrottled = false;
            }
        }

        return await LoseResponsesAsync(subject).ConfigureAwait(false);
    }

    private Task<SweepSummary> LoseResponsesAsync(SweepSubject subject)
    {
        // Only an application that does something by itself can repair its data later.
        var options = isQuiet ? new SweepOptions { RecoveryTimeout = TimeSpan.FromSeconds(1) } : new SweepOptions();
        return EffectSweep.RunAsync(host, subject, options, isCrash: false);
    }

    private RouteSweep ToPass(RouteSweep sweep, SweepSummary summary)
    {
        summary.Gaps = [.. summary.Gaps.Where(gap => !ledger.Ignored.Covers(gap))];
        return sweep with
        {
            Verdict = _used.Count > 0 ? RouteVerdict.Accepted : RouteVerdict.Passed,
            Text = $"{summary}",
            Summary = summary,
            Accepted = [.. _used],
            WasThrottled = _wasThrottled,
        };
    }

    private RouteSweep ToFinding(RouteSweep sweep, SweepException report, List<LiveRequest> requests)
    {
        var verdict = ToVerdict(report);
        var isWarning = verdict == RouteVerdict.NeedsRetry && ledger.CallerRepeats;
        var findings = report.Failures.OfType<FindingException>().ToList();
        var calls = findings.SelectMany(finding => finding.Judgement.Differences).Select(difference => difference.Row).ToList();
        var isAboutFakes = calls.Count > 0 && calls.TrueForAll(row => row.IsCallToFake);
        var result = sweep with
        {
            Verdict = verdict,
            Warning = isWarning ? RetryWarning : null,
            IgnoreOffer = isAboutFakes ? [.. calls.Select(call => call.Server).Distinct()] : ListStamps(report),
            AlreadyIgnored = ledger.Ignored.Patterns,
            Text = report.Message,
            Cause = report.Cause,
            Title = report.Title ?? (isAboutFakes ? NameWrongCall(calls[0]) : null),
            Location = report.Location,
            Findings = isWarning ? [] : [.. findings.Select(finding => ToEntry(sweep, finding)).Distinct()],
            Accepted = [.. _used],
            Diagrams = report.DrawRuns?.Invoke() ?? "",
            Write = findings.DistinctBy(finding => finding.Write?.Key).ToList() is [var only] ? only.Write : null,
            PartsByWrite = [.. report.PartsByWrite.Select(part => ToFinding(sweep, part, requests))],
        };
        return ReadSkew.Classify(result, findings, requests);
    }

    /// <returns>Nothing unless ignoring the columns removes each failure of the report.</returns>
    private List<string> ListStamps(SweepException report)
    {
        var stamps = report.Failures.Select(failure => failure is FindingException found ? StampColumns.Find(found.Judgement) : [])
            .ToList();
        return stamps.Exists(columns => columns.Count == 0) ? [] : [.. stamps.SelectMany(columns => columns).Distinct().Select(host.Mask)];
    }

    private AcceptedFinding ToEntry(RouteSweep sweep, FindingException finding) =>
        new(sweep.Name, sweep.Sweep, host.Mask(FindingSignature.ForEntry(finding, areCopies: sweep.Routes.Count == 1)));

    private bool IsAccepted(RouteSweep sweep, FindingException finding)
    {
        var current = ToEntry(sweep, finding);
        var released = host.Mask(FindingSignature.WithAllMembers(finding, areCopies: sweep.Routes.Count == 1)).Trim();
        var entry = accepted.Use(current, text =>
            text.Equals(released, StringComparison.OrdinalIgnoreCase) || FindingSignature.IsSameWithoutMembers(text, current.Finding));
        if (entry is null)
        {
            return false;
        }

        _used.Add(entry);
        return true;
    }
}
