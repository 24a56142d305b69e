using Armadillo.Testing.Bundles;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Runs;

/// <summary>Shows what the servers did during a failed test: in its output, and in a failure bundle with everything that is known.</summary>
internal sealed class FailureReport(
    TestBed testBed, Topology topology, ChangedRows rows, LeasedTest test, StepCleanup cleanup, bool isShared) : TestStep
{
    /// <summary>A crash report or a sweep names the cause, and the bundle has all that the servers say about the consequences.</summary>
    private const int MaxBriefLogCharacters = 1000;

    private LogSlices? _logs;
    private EarlierTests? _earlierTests;
    private ServerUsageReport? _usage;
    private IReadOnlyList<Instance> _runningInstances = [];
    private DateTimeOffset _startTime;
    private string? _usageText;
    private List<BundleSection>? _sections;

    private TestOptions Options => testBed.Options;

    public override Task BeginAsync()
    {
        _startTime = topology.Now;
        _runningInstances = [.. topology.Instances.Where(instance => instance.State == InstanceState.Running)];
        _logs = new LogSlices(topology);

        // The last event is the mark of this test.
        var beginning = new TestBeginning(_startTime, topology.Events.Events.Count - 1, topology.Parts.Requests.Count, _logs.Marks);
        _earlierTests = topology.Parts.TestBeginnings.Add(beginning);
        topology.Parts.BundleFiles.Clear();

        // What parallel tests use would be counted, too.
        _usage = Options.FailureBundles && !isShared ? new ServerUsageReport(topology) : null;
        return Task.CompletedTask;
    }

    public override async Task ExamineAsync(TestEnd end)
    {
        if (end.Failure is null)
        {
            return;
        }

        // The cleanup restarts servers, whose new log lines would hide those of the failure.
        _logs?.End();
        _usageText = await DescribeUsageAsync().ConfigureAwait(false);
        if (topology.CrashReports.FirstUnaccepted is null)
        {
            ReportStoppedServers();
            ReportFailedRequest();
            ReportEarlierStart(end);
        }

        if (Options.FailureBundles && end.Outcome == TestOutcome.Failed)
        {
            // The cleanup removes the data that they show.
            _sections = await CollectSectionsAsync(end).ConfigureAwait(false);
        }
    }

    public override async Task EndAsync(TestEnd end)
    {
        var hasFailed = end.Outcome == TestOutcome.Failed;
        var logs = Options.LogSlices switch
        {
            LogSliceMode.Always => _logs?.ToText(Options.MaxLogCharacters, quoted: null),
            LogSliceMode.OnFailure when hasFailed => DescribeLogsOfFailure(end),
            _ => null,
        };
        if (logs is { Length: > 0 } text)
        {
            test.Run.WriteOutput(text);
        }

        if (hasFailed && Options.FailureBundles)
        {
            await WriteBundleAsync(end).ConfigureAwait(false);
        }
    }

    /// <summary>Without an explanation, the logs may be all that names the cause, so they keep their full limit.</summary>
    private string? DescribeLogsOfFailure(TestEnd end)
    {
        var namesCause = end.FailureChain.Any(failure => failure is IExplainedFailure { IsExplained: true });
        var isExplained = namesCause || cleanup.Crash is not null;
        var isBrief = Options.FailureBundles && isExplained;
        var quoted = new QuotedLines(topology, [.. end.FailureChain, .. end.Problems.All]);
        return _logs?.ToText(isBrief ? MaxBriefLogCharacters : Options.MaxLogCharacters, quoted, omitsRoutine: Options.FailureBundles);
    }

    private Task<List<BundleSection>> CollectSectionsAsync(TestEnd end) =>
        new FailureSections(topology, testBed.Services, test).CollectAsync(readsStacks: end.IsTimeout && !isShared);

    private async Task<string?> DescribeUsageAsync() => _usage is null ? null : await _usage.DescribeAsync().ConfigureAwait(false);

    /// <summary>The error of a refused connection names only a port.</summary>
    private void ReportStoppedServers()
    {
        var descriptions = _runningInstances.Where(instance => instance.State != InstanceState.Running && !instance.Parts.HasCompleted).Select(Describe).ToList();
        if (descriptions.Count > 0)
        {
            test.WriteLine($"not running when the test failed: {string.Join(", ", descriptions)}");
        }

        static string Describe(Instance instance)
        {
            var address = instance.Endpoint is { } endpoint ? $" at {endpoint.Authority}" : "";
            var end = instance.State != InstanceState.Stopped ? null : instance.Parts.Run?.IsKillRequested == true ? "killed by the test" : instance.LastExit?.ToString();
            return $"{instance.Name}{address} ({end ?? instance.State.ToString()})";
        }
    }

    /// <summary>Exceptions of clients often name neither the request nor the server.</summary>
    private void ReportFailedRequest()
    {
        var failed = topology.Parts.Requests.Requests.Where(request => request is { HasFailed: true, IsOwn: false });
        if (!isShared && failed.LastOrDefault(request => request.Time >= _startTime) is { } request)
        {
            var description = topology.Parts.Secrets.ApplyWithNewFiles($"{request.Text} at {request.Instance}: {request.Result}");
            test.WriteLine($"the last request that failed: {description.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>No comparison shows what a skipped seed would have left in memory, so this is a fact and not a hint.</summary>
    private void ReportEarlierStart(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed && testBed.HasRestartedApplication)
        {
            test.WriteLine("the application started on the data of an earlier start. If this test passes alone, "
                + "set Tests:Sharing to Fixture, which gives each class new servers.");
        }
    }

    private async Task WriteBundleAsync(TestEnd end)
    {
        try
        {
            var sections = _sections ?? await CollectSectionsAsync(end).ConfigureAwait(false);
            sections.InsertRange(0, rows.Sections);
            if ((_usageText ?? await DescribeUsageAsync().ConfigureAwait(false)) is { } usage)
            {
                sections.Add(new BundleSection("Usage", usage));
            }

            // Behind a crash, the exception of the test says little.
            var failure = end.Problems.All.OfType<InstanceCrashedException>().FirstOrDefault() ?? end.Failure ?? (end.Problems.All is [var first, ..] ? first : null);
            var path = BundlePaths.Prepare(Options.BundleDirectory, test.Name, topology.Name);
            FailureBundle.Write(path, topology, test.Name, failure, sections, Options.FullBundles, _earlierTests);
            test.Run.Attach("failure-bundle", path);
        }
        catch (Exception e)
        {
            test.Run.WriteOutput($"The failure bundle could not be written: {e.Message}");
        }
    }
}
