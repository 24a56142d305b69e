using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Sanitizers;

namespace Armadillo.Testing.Runs;

/// <summary>Fails the test for what happened on the servers meanwhile, even if its body passed: log lines, alerts, reports of sanitizers.</summary>
internal sealed class ServerWarnings(Topology topology, TestOptions options, LeasedTest test) : TestStep
{
    private const int MaxLines = 20;

    private int _sanitizerReportCount;
    private int _eventCount;
    private IReadOnlyList<(Instance Instance, LogMark Mark)> _logMarks = [];
    private IReadOnlyList<Instance> _instancesBefore = [];
    private IReadOnlyList<Instance> _addedInstances = [];

    public override Task BeginAsync()
    {
        _eventCount = topology.Events.Events.Count;
        _instancesBefore = [.. topology.Instances];
        _logMarks = [.. _instancesBefore.Where(instance => instance.Plan.Spec.ForbiddenLogTexts.Count > 0).Select(instance => (instance, instance.Log.Mark()))];
        _sanitizerReportCount = topology.SanitizerReports.Count;
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        // The cleanup removes them.
        _addedInstances = [.. topology.Instances.Except(_instancesBefore)];
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        var warnings = topology.Events.Events.Skip(_eventCount).OfType<Note>().Where(note => note.IsWarning);
        foreach (var text in warnings.Select(note => note.Text).Distinct())
        {
            test.Run.WriteOutput(topology.HideSecrets($"[{topology.Name}] {text}"));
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
                yield return new LogTextException(instance.Name, [.. lines.Select(topology.Parts.Secrets.ApplyWithNewFiles)]);
            }
        }
    }

    /// <summary>Finds alerts raised during this test. They fail every test that used the topology at that time.</summary>
    private IEnumerable<Exception> FindAlerts()
    {
        var alerts = options.FailOnAlerts
            ? topology.Events.Events.Skip(_eventCount).OfType<AlertRaised>().Select(alert => alert.Text).ToList()
            : [];
        return alerts.Count > 0 ? [new AlertException(alerts.ConvertAll(topology.Parts.Secrets.ApplyWithNewFiles))] : [];
    }

    private IEnumerable<Exception> FindSanitizerReports()
    {
        foreach (var instance in topology.Instances)
        {
            topology.Parts.Sanitizers.Collect(instance);
        }

        // A crash report already contains those of its process.
        var reports = topology.CrashReports.FirstUnaccepted is null
            ? SanitizerOutput.Merge(topology.SanitizerReports.Skip(_sanitizerReportCount))
            : [];
        var failsOnSanitizers = topology.Parts.Services.CrashOptions.Sanitizers == SanitizerMode.FailTest;
        return reports.Count > 0 && failsOnSanitizers ? [new SanitizerException(reports)] : [];
    }
}
