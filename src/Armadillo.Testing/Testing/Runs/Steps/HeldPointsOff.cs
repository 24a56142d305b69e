namespace Armadillo.Testing.Runs;

/// <summary>
/// Turns off the failure points of fixtures and set-ups, so that they do not break the preparation of the test. The kit turns them off
/// again before the cleanup, with those of the test.
/// </summary>
internal sealed class HeldPointsOff(TopologyLease lease) : RestoringStep
{
    public override Task BeginAsync() =>
        lease.IsShared ? Task.CompletedTask : lease.Topology.Parts.HeldFailurePoints.TurnOffAllAsync(lease.Run.CancellationToken);

    /// <summary>This is the last step of a reset, after which the test goes on.</summary>
    public override Task RestoreAsync(TestEnd end) =>
        lease.CleanUpAsync(end, "setting the failure points of the set-up", token => HeldPointsOn.TurnOnAsync(lease, token));

    public override Task EndAsync(TestEnd end) => Task.CompletedTask;
}
