using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails the test when a server has crashed and the test has not accepted that, and attaches the crash reports. It also fails the test when
/// an expected crash has not come.
/// </summary>
internal sealed class CrashFailure(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup, bool isShared) : TestStep
{
    public override Task EndAsync(TestEnd end)
    {
        if (cleanup.Crash is null && !isShared && end.Outcome == TestOutcome.Passed)
        {
            ReportMissingCrashes(end);
        }

        if (cleanup.Crash is not { } crash || testBed.IsStopping)
        {
            return Task.CompletedTask;
        }

        testBed.NoteCrashReported();
        foreach (var (report, number) in topology.CrashReports.ForCurrentTest.Select((report, index) => (report, index + 1)))
        {
            Attach(report, number);
        }

        if (!end.FailureChain.OfType<InstanceCrashedException>().Any(e => e.Report == crash))
        {
            end.Problems.Add(new InstanceCrashedException(crash, end.Failure));
        }

        return Task.CompletedTask;
    }

    private void ReportMissingCrashes(TestEnd end)
    {
        foreach (var instance in topology.Parts.Crashes.Missing)
        {
            end.Problems.Add(new InvalidOperationException(
                $"{instance.Name} was expected to crash, but has not. Await {nameof(ExpectedCrash.WaitAsync)}() on the expectation after "
                + "the call that causes the crash; KillAsync and StopAsync cause none. "
                + $"If the crash may stay away, add {nameof(ExpectedCrash.AllowNoEffect)}()."));
        }
    }

    private void Attach(CrashReport report, int number)
    {
        var path = Path.Combine(report.Directory, $"crash-report-{number}.txt");
        var text = report.ToText(int.MaxValue);
        try
        {
            // Tests that share the topology report the same crash.
            lock (testBed)
            {
                File.WriteAllText(path, text);
                File.WriteAllText(Path.ChangeExtension(path, ".json"), report.ToJson());
            }

            test.Run.Attach($"{report.Instance}-crash-report.txt", path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            test.Run.WriteOutput($"The crash report could not be written to a file: {e.Message}{Environment.NewLine}{text}");
        }
    }
}
