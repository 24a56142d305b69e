using System.Net;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Runs one of the existing sweeps on copies of recorded requests.</summary>
/// <param name="host">The fixtures, which are reset to the data before one of the requests.</param>
/// <param name="isQuiet">Whether the application sends nothing while it is idle.</param>
/// <param name="accepted">The findings that do not end a sweep.</param>
internal sealed class RequestSweep(SweepHost host, bool isQuiet, AcceptedFindings accepted)
{
    /// <summary>A suite has many routes, and orders with one preemption find most races.</summary>
    private static readonly RaceOptions _raceOptions = new() { MaxPreemptions = 1, FreeRuns = 5 };

    private readonly HashSet<AcceptedFinding> _used = [];
    private volatile bool _wasThrottled;

    /// <param name="kind">One of <see cref="SweepKinds"/>.</param>
    /// <param name="requests">One request, which races against its copy, or two.</param>
    public async Task<RouteSweep> RunAsync(string kind, List<LiveRequest> requests)
    {
        var sweep = new RouteSweep([.. requests.Select(request => request.Route)], kind, RouteVerdict.Passed, "");
        var subject = new SweepSubject(requests.ConvertAll(CreateAction), Application: null, new VerdictRules())
        {
            IsKnownToBeQuiet = isQuiet,
            IsAccepted = finding => IsAccepted(ToEntry(sweep, finding)),
        };
        try
        {
            var summary = await (kind == SweepKinds.Races ? RaceAsync(subject) : LoseResponsesAsync(subject)).ConfigureAwait(false);
            return sweep with
            {
                Verdict = _used.Count > 0 ? RouteVerdict.Accepted : RouteVerdict.Passed,
                Text = $"{summary}",
                Summary = summary,
                Accepted = [.. _used],
                WasThrottled = _wasThrottled,
            };
        }
        catch (SweepException e) when (e.Findings != SweepFindings.None)
        {
            return sweep with
            {
                Verdict = ToVerdict(e.Findings),
                Text = e.Message,
                Findings = [.. e.Failures.OfType<FindingException>().Select(finding => ToEntry(sweep, finding)).Distinct()],
                Accepted = [.. _used],
                Diagrams = e.DrawRuns?.Invoke() ?? "",
            };
        }
        catch (SweepException e)
        {
            return RouteSweep.LeftOut(sweep.Routes, new SweepGap(GapKind.Request, host.Mask(e.Observation))) with { Sweep = kind };
        }
    }

    private static RouteVerdict ToVerdict(SweepFindings findings)
    {
        if (findings.HasFlag(SweepFindings.WrongData))
        {
            return RouteVerdict.WrongData;
        }

        return findings.HasFlag(SweepFindings.WrongResponse) ? RouteVerdict.WrongResponse : RouteVerdict.ServerError;
    }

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

    private async Task<SweepSummary> RaceAsync(SweepSubject subject)
    {
        var race = subject with { Actions = [subject.Actions[0], subject.Actions[^1]] };
        return (await RaceSweep.RunAsync(host, race, _raceOptions).ConfigureAwait(false)).Summary;
    }

    private async Task<SweepSummary> LoseResponsesAsync(SweepSubject subject)
    {
        // Only an application that does something by itself can repair its data later.
        var options = isQuiet ? new SweepOptions { RecoveryTimeout = TimeSpan.FromSeconds(1) } : new SweepOptions();
        return (await EffectSweep.RunAsync(host, subject, options, isCrash: false).ConfigureAwait(false)).GetSweepSummary();
    }

    private AcceptedFinding ToEntry(RouteSweep sweep, FindingException finding) =>
        new(sweep.Name, sweep.Sweep, host.Mask(FindingSignature.Of(finding, areCopies: sweep.Routes.Count == 1)));

    private bool IsAccepted(AcceptedFinding finding)
    {
        if (accepted.Use(finding) is not { } entry)
        {
            return false;
        }

        _used.Add(entry);
        return true;
    }
}
