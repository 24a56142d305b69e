using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Native;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One row of the report: a route or a pair of routes, with the worst verdict of its sweeps.</summary>
/// <param name="Name">The route.</param>
/// <param name="Sweeps">Its sweeps, the worst first.</param>
internal sealed record RouteRow(string Name, List<RouteSweep> Sweeps)
{
    public RouteVerdict Verdict =>
        Sweeps[0].Verdict == RouteVerdict.Passed && Sweeps.Exists(sweep => sweep.Verdict == RouteVerdict.NotSwept || sweep.UnreadData.Any())
            ? RouteVerdict.PartlySwept
            : Sweeps[0].Verdict;

    /// <summary>Says what was found, why a finding is accepted, what a pass has tolerated, and what was left out.</summary>
    public string Remarks => string.Join("; ", Sweeps.SelectMany(ListRemarks).Distinct());

    private static IEnumerable<string> ListRemarks(RouteSweep sweep)
    {
        if (sweep.IsFinding)
        {
            yield return sweep.Description;
        }

        foreach (var entry in sweep.Accepted)
        {
            yield return $"{sweep.Description} accepted: {entry.Reason}";
        }

        if (sweep.Summary is { Tolerances: not 0 } summary)
        {
            yield return $"tolerated {summary.Tolerances}";
        }

        foreach (var data in sweep.UnreadData)
        {
            yield return $"not compared: {data}";
        }

        if (sweep.Verdict == RouteVerdict.NotSwept)
        {
            var reason = sweep.Text.Split('\n')[0].TrimEnd(':', '.');
            yield return sweep.Description.Length == 0 ? reason : $"no {sweep.Description}: {reason}";
        }
    }
}

/// <summary>Collects the sweeps of a suite, and publishes them on the console, as a page and in the summary of a CI service.</summary>
/// <param name="options">The settings.</param>
/// <param name="accepted">The file of accepted findings.</param>
internal sealed class SuiteReport(ArmadilloOptions options, AcceptedFindings accepted)
{
    private const string AnyMethod = "*";

    private readonly ConcurrentQueue<RouteSweep> _sweeps = [];
    private readonly ConcurrentDictionary<string, List<string>> _routes = [];

    /// <summary>Why the calls of a route were not swept. That is shown only if nothing else is known about it.</summary>
    private readonly ConcurrentDictionary<string, string> _reasons = [];

    private int _failedTestCount;

    public SweepSelection Selection { get; } = new(options, accepted);

    public AcceptedFindings Accepted => accepted;

    /// <summary>How many tests have failed by themselves.</summary>
    public int FailedTestCount => _failedTestCount;

    public string Sweeps => string.Join(" and ", SweepKinds.Parse(options.Sweep)).Replace('-', ' ');

    /// <summary>The routes, wrong data first.</summary>
    public List<RouteRow> Rows => field ??= ListRows();

    public List<RouteSweep> Findings =>
        [.. Rows.SelectMany(row => row.Sweeps).Where(sweep => sweep.IsFinding).OrderBy(sweep => sweep.Verdict)];

    public int SweptCount =>
        Rows.SelectMany(row => row.Sweeps).Where(sweep => sweep.Verdict != RouteVerdict.NotSwept).SelectMany(sweep => sweep.Routes)
            .Distinct().Count();

    /// <summary>The entries whose route has passed this kind of sweep without them, or no longer exists.</summary>
    public IEnumerable<AcceptedFinding> Obsolete => accepted.Unused.Where(entry => WasSweptWithout(entry) || IsGone(entry));

    /// <summary>The entries about which this run says nothing.</summary>
    public IEnumerable<AcceptedFinding> Unchecked => accepted.Unused.Except(Obsolete);

    public void Add(List<RouteSweep> sweeps) => sweeps.ForEach(_sweeps.Enqueue);

    public void NoteFailedTest() => Interlocked.Increment(ref _failedTestCount);

    /// <summary>Lists a request that may have written, and was left out.</summary>
    public void Omit(string route, string reason, TestIdentity test)
    {
        if (Selection.Includes(route))
        {
            _sweeps.Enqueue(new RouteSweep([route], "", RouteVerdict.NotSwept, reason) { Test = test });
        }
    }

    /// <summary>Learns the routes of an application from one of its requests.</summary>
    /// <param name="application">The application.</param>
    /// <param name="request">The request.</param>
    /// <param name="reason">What the report says if no request to its route is swept; null for the default.</param>
    public void NoteCall(string application, CapturedRequest request, string? reason)
    {
        var routes = _routes.GetOrAdd(application, _ => [.. request.ListRoutes()]);
        if (request.Route is not { } route || reason is null)
        {
            return;
        }

        // Applications with the same name may differ in their routes.
        if (_reasons.TryAdd(route, reason) && !routes.Exists(declared => Matches(declared, route)))
        {
            _routes.TryAdd($"{application}\n{route}", [.. request.ListRoutes()]);
        }
    }

    /// <returns>Why the run fails; null when it does not.</returns>
    public string? Publish(AssemblyRun run)
    {
        var path = WritePage(run.Services.GetRequiredService<IOptions<TestOptions>>().Value);
        var text = $"{SuiteText.Compose(this)}\nReport: {path}";
        ConsoleLine.WriteAlways($"\n{text}");
        run.CiReport.AppendSummary(SuiteText.ComposeMarkdown(this));

        // A finding has failed its test already.
        if (SweptCount > 0 && (Findings.Count == 0 || HostPlatform.IsLinux))
        {
            return null;
        }

        // Elsewhere, test runners hide the console of the test process.
        return HostPlatform.IsLinux ? $"{SuiteText.Summarize(this)} Report: {path}" : text;
    }

    private static bool Matches(string declared, string route) =>
        declared == route || (declared.Split(' ', 2) is [AnyMethod, var path] && route.Split(' ', 2)[^1] == path);

    /// <returns>The path of the page, or why there is none.</returns>
    private string WritePage(TestOptions tests)
    {
        try
        {
            var path = Path.Combine(BundlePaths.CreateDirectory(tests.BundleDirectory).FullName, "sweep-report.html");
            File.WriteAllText(path, SuitePage.Compose(this));
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"its page cannot be written. {e.Message}";
        }
    }

    private List<RouteRow> ListRows()
    {
        // Requests with different statements often meet the same bug.
        var known = new HashSet<AcceptedFinding>();
        var distinct = _sweeps.Where(sweep => sweep.Findings.Count == 0 || sweep.Accepted.Count + sweep.Findings.Count(known.Add) > 0);
        List<RouteSweep> sweeps = [.. distinct, .. Selection.Obstacles];
        var reached = sweeps.SelectMany(sweep => sweep.Routes).ToHashSet();
        foreach (var route in _routes.Values.SelectMany(routes => routes).Distinct().Where(Selection.Includes))
        {
            if (!reached.Any(name => Matches(route, name)))
            {
                var reason = _reasons.FirstOrDefault(call => Matches(route, call.Key)).Value ?? "the suite never called it with a write";
                sweeps.Add(new RouteSweep([route], "", RouteVerdict.NotSwept, reason));
            }
        }

        var rows = sweeps.GroupBy(sweep => sweep.Name).Select(route => new RouteRow(route.Key, [.. route.OrderBy(sweep => sweep.Verdict)]));
        return rows.OrderBy(row => row.Verdict).ThenBy(row => row.Name.Split(' ', 2)[^1], StringComparer.Ordinal).ThenBy(row => row.Name)
            .ToList();
    }

    private bool WasSweptWithout(AcceptedFinding entry)
    {
        var sweeps =
            Rows.Find(row => row.Name == entry.Route)?.Sweeps.FindAll(sweep => sweep.Sweep == entry.Sweep || sweep.Sweep.Length == 0);
        return sweeps is [_, ..] && sweeps.TrueForAll(sweep => sweep.Verdict is RouteVerdict.Passed or RouteVerdict.Accepted);
    }

    /// <summary>Only routes whose methods may write are known without a request.</summary>
    private bool IsGone(AcceptedFinding entry)
    {
        var known = _routes.Values.SelectMany(routes => routes).Concat(Rows.SelectMany(row => row.Sweeps[0].Routes)).ToList();
        var routes = entry.Route.Split(" + ").Where(route => !route.StartsWith("GET ", StringComparison.Ordinal));
        return known.Count > 0 && routes.Any(route => !known.Exists(declared => Matches(declared, route)));
    }
}
