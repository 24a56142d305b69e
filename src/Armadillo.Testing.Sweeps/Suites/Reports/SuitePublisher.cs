using System.Diagnostics;
using System.Text;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Native;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Publishes the sweeps of a run: its progress, its page and its entries after each sweep, and its report at the end.</summary>
/// <param name="ledger">The endpoints, requests and sweeps.</param>
/// <param name="options">The settings.</param>
/// <param name="tests">The settings with the directory of the page. If they are wrong, the tests say so.</param>
internal sealed class SuitePublisher(SuiteLedger ledger, ArmadilloOptions options, IOptions<TestOptions> tests)
{
    private readonly DateTimeOffset _startTime = TimeProvider.System.GetUtcNow();
    private readonly Lazy<AcceptedFindings> _accepted =
        new(() => AcceptedFindings.Load(options.SweepAcceptedFile, mayBeMissing: options.SweepWriteEntries));

    private int _failedTestCount;

    /// <exception cref="ConfigurationException">The file cannot be used.</exception>
    public AcceptedFindings Accepted => _accepted.Value;

    /// <summary>Adds entries to the file of accepted findings; null until there is a finding, and without the setting.</summary>
    public EntryWriter? Writer { get; private set; }

    /// <summary>Runs while requests are swept.</summary>
    public Stopwatch Clock { get; } = new();

    public SweepCost Cost { get; } = new();

    /// <summary>Says how many routes have been swept, and how many findings they have.</summary>
    public string CountSoFar { get; private set; } = "";

    public Action<string> WriteProgress { get; init; } = ConsoleLine.Write;

    public Action<string> WriteReport { get; init; } = ConsoleLine.WriteAlways;

    /// <summary>Gets the message and the line of each finding, for a CI service.</summary>
    public Action<string, SourceLocation> Annotate { get; init; } = static (_, _) => { };

    public void AddFailedTest() => Interlocked.Increment(ref _failedTestCount);

    /// <summary>Replaces the page of an earlier run, also if the file of accepted findings cannot be used.</summary>
    public void Begin() => Save(CreateReport(new AcceptedFindings(AcceptedFindings.FileName, []), isPartial: true));

    /// <param name="routes">The route or the pair that is swept next.</param>
    public void ShowProgress(IEnumerable<string> routes) =>
        WriteProgress($"Sweeping {string.Join(RouteNames.PairSeparator, routes)} ({CountSoFar})");

    /// <summary>Saves what a run that is cut off must leave behind.</summary>
    /// <param name="sweeps">The results of the last sweep, which the ledger has already.</param>
    public async Task SaveAsync(IEnumerable<RouteSweep> sweeps)
    {
        await WriteEntriesAsync(sweeps.SelectMany(sweep => sweep.Findings)).ConfigureAwait(false);
        Save(CreateReport(Accepted, isPartial: true));
    }

    /// <summary>Writes the entries for the routes that were not swept. Until the last test has ended, another may sweep them.</summary>
    public Task SaveUnsweptRoutesAsync() =>
        WriteEntriesAsync(ledger.ListRows().Where(row => row.IsUnsweptWriter).Select(row => AcceptedFinding.ForUnsweptRoute(row.Name)));

    /// <param name="appendSummary">Gets the report as Markdown, for a CI service.</param>
    /// <returns>Why the run fails; null when it does not, or when a finding has failed its test already.</returns>
    public string? End(Action<string> appendSummary)
    {
        var report = CreateReport(Accepted, isPartial: false);
        var path = Save(report);
        var text = $"{SuiteText.Compose(report)}\nReport: {path}";
        WriteReport($"\n{text}");
        appendSummary(SuiteText.ComposeMarkdown(report));
        foreach (var finding in report.Failures)
        {
            foreach (var sweep in finding.Sweeps.Where(sweep => sweep.Location is not null).DistinctBy(sweep => sweep.Location))
            {
                Annotate(sweep.Text, sweep.Location!);
            }
        }

        if (report.HasSweptNothing)
        {
            // Otherwise, the runner may have hidden the report.
            return HostPlatform.IsLinux || ConsoleLine.HasUsedPipe ? $"{SuiteText.Summarize(report)} Report: {path}" : text;
        }

        if (report.Failures.Any())
        {
            return null;
        }

        return report.Entries.ListProblems() is [_, ..] problems
            ? string.Join('\n', problems)
            : Doubt.Decide(report.UnsweptRoutes, doubts => new SweepException(doubts, []))?.Message;
    }

    private async Task WriteEntriesAsync(IEnumerable<AcceptedFinding> findings)
    {
        if (options.SweepWriteEntries)
        {
            Writer ??= new EntryWriter(Accepted.FilePath);
            await Writer.AddAsync(findings).ConfigureAwait(false);
        }
    }

    private SuiteReport CreateReport(AcceptedFindings accepted, bool isPartial) => new(ledger, accepted, isPartial)
    {
        StartTime = _startTime,
        Elapsed = Clock.Elapsed,
        Cost = Cost,
        FailedTestCount = _failedTestCount,
        Writer = Writer,
    };

    /// <returns>The path of the page, or why there is none.</returns>
    private string Save(SuiteReport report)
    {
        CountSoFar = $"so far: {SweepText.Count(report.SweptCount, "route")}, {SweepText.Count(report.Findings.Count, "finding")}";
        try
        {
            var path = Path.Combine(BundlePaths.CreateDirectory(tests.Value.BundleDirectory).FullName, SuitePage.FileName);
            AtomicFile.Write(path, Encoding.UTF8.GetBytes(SuitePage.Compose(report)));
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ConfigurationException or OptionsValidationException)
        {
            return $"its page cannot be written. {e.Message}";
        }
    }
}
