namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Turns on the failure points of the test's fixture and set-ups, when everything else is ready for the test.</summary>
internal sealed class HeldPointsOn(TopologyLease lease) : RestoringStep
{
    public static Task TurnOnAsync(TopologyLease lease, CancellationToken cancellationToken) => lease.IsShared
        ? Task.CompletedTask
        : lease.Topology.Parts.HeldFailurePoints.TurnOnAsync(lease.SetUps?.Owners ?? [], cancellationToken);

    public override Task BeginAsync()
    {
        foreach (var name in lease.SetUps?.ListWithLostPoints(lease) ?? [])
        {
            lease.Report($"the failure points from the set-up of {name} are not set, because fresh servers have replaced theirs. "
                + "Set them in OnStartedAsync of the fixture, which runs again for fresh servers");
        }

        return TurnOnAsync(lease, lease.Run.CancellationToken);
    }

    public override Task RestoreAsync(TestEnd end) => Task.CompletedTask;
}
