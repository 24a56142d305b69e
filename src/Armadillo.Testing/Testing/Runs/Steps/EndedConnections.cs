using Armadillo.Testing.Hints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Notes the servers that have ended during a test, for a later test that still has a connection to them.</summary>
internal sealed class EndedConnections(TopologyLease lease) : TestStep
{
    private List<(Instance Instance, object? Run)> _runs = [];
    private int _eventCount;
    private bool _hasDisturbed;

    public override Task BeginAsync()
    {
        var running = lease.Topology.Instances.Where(instance => instance.State == InstanceState.Running);
        _runs = [.. running.Select(instance => (instance, instance.GetLastRun()))];
        _eventCount = lease.Topology.Events.Events.Count;
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Passed)
        {
            lease.TestBed.Disconnections.ForgetLoss();
        }

        var ended = _runs.FindAll(server => !server.Instance.Parts.HasProcess || server.Instance.GetLastRun() != server.Run);
        foreach (var (instance, _) in ended.Where(server => server.Run is not null && !lease.IsShared))
        {
            lease.TestBed.Disconnections.Add($"{instance.Name} was restarted, because it ended during {lease.Run.Test.DisplayName}");
            _hasDisturbed = true;
        }

        return Task.CompletedTask;
    }

    /// <summary>Returns the hint for a lost connection, unless the test has done something that breaks connections.</summary>
    public Hint? Explain(HintEvidence evidence)
    {
        var hasFault = lease.Topology.Events.Events.Skip(_eventCount).Any(e => e is FaultChanged or LinkFaultApplied);
        if (_hasDisturbed || hasFault || lease.Topology.Parts.Host.RequestPoints.All.Any(point => !point.WasMissed))
        {
            return null;
        }

        return lease.TestBed.Disconnections.Explain(evidence);
    }
}
