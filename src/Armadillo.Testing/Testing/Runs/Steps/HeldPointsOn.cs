namespace Armadillo.Testing.Runs;

/// <summary>Turns on the failure points of the test's fixture and set-ups, when everything else is ready for the test.</summary>
internal sealed class HeldPointsOn(TopologyLease lease) : RestoringStep
{
    public static Task TurnOnAsync(TopologyLease lease, CancellationToken cancellationToken) => lease.IsShared
        ? Task.CompletedTask
        : lease.Topology.Parts.HeldFailurePoints.TurnOnAsync(lease.SetUp?.Chain ?? [], cancellationToken);

    public override Task BeginAsync()
    {
        foreach (var name in ListSetUpsWithLostPoints())
        {
            lease.Report($"the failure points from the set-up of {name} are not set, because fresh servers have replaced theirs. "
                + "Set them in OnStartedAsync of the fixture, which runs again for fresh servers");
        }

        return TurnOnAsync(lease, lease.Run.CancellationToken);
    }

    public override Task RestoreAsync(TestEnd end) => Task.CompletedTask;

    private IEnumerable<string> ListSetUpsWithLostPoints() =>
        from setUp in lease.SetUp?.Chain ?? []
        where setUp.HasUsedEarlierTopology(lease.TestBed)
        where setUp.TopologiesWithFailurePoints.Any(used => used != lease.Topology && used.Parts.HeldFailurePoints.HasAnyOf(setUp))
        select setUp.Name;
}
