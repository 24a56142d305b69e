namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Fails the test when a server has crashed and the test has not accepted that, and attaches the crash reports.</summary>
internal sealed class CrashFailure(TopologyLease lease) : TestStep
{
    public override Task EndAsync(TestEnd end)
    {
        if (lease.Crash is not { } crash || lease.TestBed.IsStopping)
        {
            return Task.CompletedTask;
        }

        lease.TestBed.NoteCrashReported();
        foreach (var (report, number) in lease.Topology.CrashReports.ForCurrentTest.Select((report, index) => (report, index + 1)))
        {
            Attach(report, number);
        }

        if (!end.FailureChain.OfType<InstanceCrashedException>().Any(e => e.Report == crash))
        {
            end.Problems.Add(new InstanceCrashedException(crash, end.Failure));
        }

        return Task.CompletedTask;
    }

    private void Attach(CrashReport report, int number)
    {
        var path = Path.Combine(report.Directory, $"crash-report-{number}.txt");
        var text = report.ToText(int.MaxValue);
        try
        {
            // Tests that share the topology report the same crash.
            lock (lease.TestBed)
            {
                File.WriteAllText(path, text);
                File.WriteAllText(Path.ChangeExtension(path, ".json"), report.ToJson());
            }

            lease.Run.Attach($"{report.Instance}-crash-report.txt", path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            lease.Run.WriteOutput($"The crash report could not be written to a file: {e.Message}{Environment.NewLine}{text}");
        }
    }
}
