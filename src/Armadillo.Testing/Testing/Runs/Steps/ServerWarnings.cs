using Armadillo.Testing.Logs;
using Armadillo.Testing.Sanitizers;

namespace Armadillo.Testing.Runs;

/// <summary>Fails the test for what happened on the servers meanwhile, even if its body passed: log lines, alerts, reports of sanitizers.</summary>
internal sealed class ServerWarnings(TopologyLease lease) : TestStep
{
    private const int MaxLines = 20;

    private int _sanitizerReportCount;
    private int _eventCount;
    private IReadOnlyList<(Instance Instance, LogMark Mark)> _logMarks = [];
    private IReadOnlyList<Instance> _instancesBefore = [];
    private IReadOnlyList<Instance> _addedInstances = [];

    private Topology Topology => lease.Topology;

    public override Task BeginAsync()
    {
        _eventCount = Topology.Events.Events.Count;
        _instancesBefore = [.. Topology.Instances];
        _logMarks = [.. _instancesBefore.Where(instance => instance.Plan.Spec.ForbiddenLogTexts.Count > 0).Select(instance => (instance, instance.Log.Mark()))];
        _sanitizerReportCount = Topology.SanitizerReports.Count;
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        // The cleanup removes them.
        _addedInstances = [.. Topology.Instances.Except(_instancesBefore)];
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        var warnings = Topology.Events.Events.Skip(_eventCount).OfType<Note>().Where(note => note.IsWarning);
        foreach (var text in warnings.Select(note => note.Text).Distinct())
        {
            lease.Run.WriteOutput(Topology.HideSecrets($"[{Topology.Name}] {text}"));
        }

        foreach (var finding in FindForbiddenLines().Concat(FindAlerts()).Concat(FindSanitizerReports()).ToList())
        {
            end.Problems.Add(finding);
        }

        return Task.CompletedTask;
    }

    private IEnumerable<Exception> FindForbiddenLines()
    {
        foreach (var (instance, mark) in _logMarks.Concat(_addedInstances.Select(instance => (instance, instance.Log.Beginning))))
        {
            var spec = instance.Plan.Spec;
            var lines = instance.Log.Find(new LogScanner(spec.ForbiddenLogTexts, spec.HarmlessLogTexts), mark, MaxLines);
            if (lines.Count > 0)
            {
                yield return new LogTextException(instance.Name, [.. lines.Select(Topology.Parts.Secrets.ApplyWithNewFiles)]);
            }
        }
    }

    /// <summary>Finds alerts raised during this test. They fail every test that used the topology at that time.</summary>
    private IEnumerable<Exception> FindAlerts()
    {
        var alerts = lease.TestBed.Options.FailOnAlerts
            ? Topology.Events.Events.Skip(_eventCount).OfType<AlertRaised>().Select(alert => alert.Text).ToList()
            : [];
        return alerts.Count > 0 ? [new AlertException(alerts.ConvertAll(Topology.Parts.Secrets.ApplyWithNewFiles))] : [];
    }

    private IEnumerable<Exception> FindSanitizerReports()
    {
        foreach (var instance in Topology.Instances)
        {
            Topology.Parts.Sanitizers.Collect(instance);
        }

        // A crash report already contains those of its process.
        var reports = Topology.CrashReports.FirstUnaccepted is null ? SanitizerOutput.Merge(Topology.SanitizerReports.Skip(_sanitizerReportCount)) : [];
        var failsOnSanitizers = Topology.Parts.Services.CrashOptions.Sanitizers == SanitizerMode.FailTest;
        return reports.Count > 0 && failsOnSanitizers ? [new SanitizerException(reports)] : [];
    }
}
