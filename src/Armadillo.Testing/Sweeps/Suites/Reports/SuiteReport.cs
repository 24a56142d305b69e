using Armadillo.Testing.Adapters;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Native;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Publishes the sweeps of a run that has ended: on the console, as a page and in the summary of a CI service.</summary>
/// <param name="ledger">The endpoints, requests and sweeps.</param>
/// <param name="accepted">The file of accepted findings.</param>
internal sealed class SuiteReport(SuiteLedger ledger, AcceptedFindings accepted)
{
    public AcceptedFindings Accepted => accepted;

    /// <summary>The time that the sweeps have taken.</summary>
    public TimeSpan Elapsed { get; init; }

    /// <summary>How many tests have failed by themselves.</summary>
    public int FailedTestCount { get; init; }

    public RequestCounts Counts { get; } = ledger.Counts;

    public string Sweeps => string.Join(" and ", ledger.Sweeps).Replace('-', ' ');

    /// <summary>The routes, wrong data first.</summary>
    public List<RouteRow> Rows { get; } = ledger.ListRows();

    public List<RouteSweep> Findings =>
        [.. Rows.SelectMany(row => row.Sweeps).Where(sweep => sweep.IsFinding).OrderBy(sweep => sweep.Verdict)];

    public int SweptCount =>
        Rows.SelectMany(row => row.Sweeps).Where(sweep => sweep.Verdict != RouteVerdict.NotSwept).SelectMany(sweep => sweep.Routes)
            .Distinct().Count();

    /// <summary>The entries whose route has passed this kind of sweep without them, or no longer exists.</summary>
    public IEnumerable<AcceptedFinding> Obsolete => accepted.Unused.Where(entry => WasSweptWithout(entry) || IsGone(entry));

    /// <summary>The entries about which this run says nothing.</summary>
    public IEnumerable<AcceptedFinding> Unchecked => accepted.Unused.Except(Obsolete);

    /// <returns>Why the run fails; null when it does not.</returns>
    public string? Publish(AssemblyRun run)
    {
        var path = WritePage(run.Services.GetRequiredService<IOptions<TestOptions>>().Value);
        var text = $"{SuiteText.Compose(this)}\nReport: {path}";
        ConsoleLine.WriteAlways($"\n{text}");
        run.CiReport.AppendSummary(SuiteText.ComposeMarkdown(this));

        // A finding has failed its test already.
        if (SweptCount > 0)
        {
            return null;
        }

        // Elsewhere, test runners hide the console of the test process.
        return HostPlatform.IsLinux ? $"{SuiteText.Summarize(this)} Report: {path}" : text;
    }

    /// <returns>The path of the page, or why there is none.</returns>
    private string WritePage(TestOptions tests)
    {
        try
        {
            var path = Path.Combine(BundlePaths.CreateDirectory(tests.BundleDirectory).FullName, SuitePage.FileName);
            File.WriteAllText(path, SuitePage.Compose(this));
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"its page cannot be written. {e.Message}";
        }
    }

    private bool WasSweptWithout(AcceptedFinding entry)
    {
        var sweeps = Rows.Where(row => entry.Names(row.Name)).SelectMany(row => row.Sweeps)
            .Where(sweep => sweep.Sweep == entry.Sweep || sweep.Sweep.Length == 0).ToList();
        return sweeps.Count > 0 && sweeps.TrueForAll(sweep => sweep is { HasPassed: true, Gaps.Count: 0 });
    }

    /// <summary>Only routes whose methods may write are known without a request.</summary>
    private bool IsGone(AcceptedFinding entry)
    {
        var known = ledger.ListRoutes().ConvertAll(RouteNames.RemoveVariants);
        var routes = RouteNames.RemoveVariants(entry.Route).Split(RouteNames.PairSeparator)
            .Where(route => !route.StartsWith("GET ", StringComparison.Ordinal));
        return known.Count > 0 && routes.Any(route => !known.Exists(declared => RouteNames.Reaches(route, declared)));
    }
}
