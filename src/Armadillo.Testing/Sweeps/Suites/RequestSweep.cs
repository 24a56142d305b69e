using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Runs the existing sweeps on copies of recorded requests, from the data before one of them.</summary>
/// <param name="origin">The request whose data each run begins with.</param>
/// <param name="traffic">The fixture whose connections are swept.</param>
/// <param name="accepted">The findings that do not end a sweep.</param>
internal sealed class RequestSweep(RecordedRequest origin, RecordedTraffic traffic, AcceptedFindings accepted)
{
    /// <summary>A run that discovers a table must be repeated, and <see cref="ServerData"/> limits the discoveries.</summary>
    private const int MaxProbeRuns = 8;

    /// <summary>A suite has many routes, and orders with one preemption find most races.</summary>
    private static readonly RaceOptions _raceOptions = new() { MaxPreemptions = 1, FreeRuns = 5 };

    private readonly SweepHost _host = new(
        traffic.Lease.Topology, token => RequestState.RestoreAsync(origin, token), static _ => { }, CancellationToken.None)
    {
        AdviceOnObserving = "",
        Invariant = null,
        Arrange = null,
        NamesOptions = false,
    };

    /// <summary>What the last copy that <see cref="ProbeAsync"/> has sent has done.</summary>
    public List<LoggedRequest> Probed { get; private set; } = [];

    /// <summary>Sends one copy of a request.</summary>
    /// <returns>Its result, or why it does not do what the request has done.</returns>
    public async Task<(RunResult? Result, string? Mismatch)> ProbeAsync(RecordedRequest request)
    {
        var session = await SweepSession.BeginAsync(_host, new SweepSubject([request.SendAsync], null, new VerdictRules()))
            .ConfigureAwait(false);
        await using var endsSession = session.ConfigureAwait(false);
        RunResult? result = null;
        for (var runs = 0; result is null && runs < MaxProbeRuns; runs++)
        {
            await session.PrepareAsync().ConfigureAwait(false);
            var outcome = await session.Actions.RunAsync(0).ConfigureAwait(false);
            if (outcome.StatusCode != request.Captured.Status)
            {
                return (null, $"it got {request.Captured.Status}, and its copy {outcome.Status}");
            }

            Probed = session.ListRequests();
            if (!Probed.Exists(logged => logged.HasEffect))
            {
                return (null, "its copy writes nothing");
            }

            result = await session.Verdict!.Reader.ReadAsync(session.ListRequests(), session.Actions.Outcomes).ConfigureAwait(false);
        }

        return (result, result is null ? "each of its copies writes other tables" : null);
    }

    /// <param name="requests">One request, which races against its copy, or two.</param>
    public Task<RouteSweep> RaceAsync(params RecordedRequest[] requests) => RunAsync(SweepKinds.Races, requests, async subject =>
    {
        var race = subject with { Actions = [subject.Actions[0], subject.Actions[^1]] };
        return (await RaceSweep.RunAsync(_host, race, _raceOptions).ConfigureAwait(false)).Summary;
    });

    public Task<RouteSweep> LoseResponsesAsync(RecordedRequest request) => RunAsync(SweepKinds.LostResponses, [request], async subject =>
    {
        // Only an application that does something by itself can repair its data later.
        var options = traffic.IsQuiet ? new SweepOptions { RecoveryTimeout = TimeSpan.FromSeconds(1) } : new SweepOptions();
        return (await EffectSweep.RunAsync(_host, subject, options, isCrash: false).ConfigureAwait(false)).GetSweepSummary();
    });

    private static RouteVerdict ToVerdict(SweepFindings findings)
    {
        if (findings.HasFlag(SweepFindings.WrongData))
        {
            return RouteVerdict.WrongData;
        }

        return findings.HasFlag(SweepFindings.WrongResponse) ? RouteVerdict.WrongResponse : RouteVerdict.ServerError;
    }

    private async Task<RouteSweep> RunAsync(string kind, RecordedRequest[] requests, Func<SweepSubject, Task<SweepSummary>> sweepAsync)
    {
        var sweep = new RouteSweep([.. requests.Select(request => request.Route)], kind, RouteVerdict.Passed, "");
        var used = new HashSet<AcceptedFinding>();
        try
        {
            var actions = requests.Select(request => (Func<CancellationToken, Task>)request.SendAsync).ToList();
            var subject = new SweepSubject(actions, Application: null, new VerdictRules())
            {
                IsKnownToBeQuiet = traffic.IsQuiet,
                IsAccepted = IsAccepted,
            };
            var summary = await sweepAsync(subject).ConfigureAwait(false);
            var verdict = used.Count > 0 ? RouteVerdict.Accepted : RouteVerdict.Passed;
            return sweep with { Verdict = verdict, Text = $"{summary}", Summary = summary, Accepted = [.. used] };
        }
        catch (SweepException e) when (e.Findings != SweepFindings.None)
        {
            return sweep with
            {
                Verdict = ToVerdict(e.Findings),
                Text = e.Message,
                Findings = [.. e.Failures.OfType<FindingException>().Select(ToEntry).Distinct()],
                Accepted = [.. used],
                Diagrams = e.DrawRuns?.Invoke() ?? "",
            };
        }
        catch (SweepException e)
        {
            return sweep with { Verdict = RouteVerdict.NotSwept, Text = e.Message };
        }

        AcceptedFinding ToEntry(FindingException finding) =>
            new(sweep.Name, kind, _host.Mask(FindingSignature.Of(finding, areCopies: requests.Length == 1)));

        bool IsAccepted(FindingException finding)
        {
            var entry = accepted.Use(ToEntry(finding));
            used.UnionWith(entry is null ? [] : [entry]);
            return entry is not null;
        }
    }
}
