using Armadillo.Testing.Events;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Notes the servers that have ended during a test, for a later test that still has a connection to them.</summary>
internal sealed class EndedConnections(Topology topology, Disconnections disconnections, LeasedTest test, bool isShared) : TestStep
{
    private List<(Instance Instance, object? Run)> _runs = [];
    private int _eventCount;
    private bool _hasDisturbed;

    public override Task BeginAsync()
    {
        var running = topology.Instances.Where(instance => instance.State == InstanceState.Running);
        _runs = [.. running.Select(instance => (instance, instance.GetLastRun()))];
        _eventCount = topology.Events.Events.Count;
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Passed)
        {
            disconnections.ForgetLoss();
        }

        var ended = _runs.FindAll(server => !server.Instance.Parts.HasProcess || server.Instance.GetLastRun() != server.Run);
        foreach (var (instance, _) in ended.Where(server => server.Run is not null && !isShared))
        {
            disconnections.Add($"{instance.Name} was restarted, because it ended during {test.Name}");
            _hasDisturbed = true;
        }

        return Task.CompletedTask;
    }

    /// <summary>Returns the hint for a lost connection, unless the test has done something that breaks connections.</summary>
    public Hint? Explain(HintEvidence evidence)
    {
        var hasFault = topology.Events.Events.Skip(_eventCount).Any(e => e is FaultChanged or LinkFaultApplied);
        if (_hasDisturbed || hasFault || topology.Parts.Host.RequestPoints.All.Any(point => !point.WasMissed))
        {
            return null;
        }

        return disconnections.Explain(evidence);
    }
}
