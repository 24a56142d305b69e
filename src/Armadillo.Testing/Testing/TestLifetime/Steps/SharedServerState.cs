using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Undoes what a test has changed on servers that it shares. With exclusive access, <see cref="ServerState"/> does that.</summary>
internal sealed class SharedServerState(TopologyLease lease) : TestStep
{
    public override Task EndAsync(TestEnd end) => lease.IsShared && !lease.TestBed.IsStopping
        ? lease.CleanUpAsync(end, "undoing the changes of the test", UndoAllAsync)
        : Task.CompletedTask;

    private async Task UndoAllAsync(CancellationToken cancellationToken)
    {
        foreach (var change in lease.Topology.Parts.Use.SharedChanges.End(lease))
        {
            if (await TryUndoAsync(change, cancellationToken).ConfigureAwait(false) is { } obstacle)
            {
                // Later tests may not mind the change, but may have stored the addresses, so fresh servers could fail them.
                lease.WarnOnce($"{change.Description} stays after {lease.Run.Test.DisplayName}: {obstacle}. "
                    + TestUse.ExclusiveAccessAdvice);
            }
            else
            {
                lease.Report($"cleaned up after the test: {change.Description} undone");
            }
        }
    }

    /// <returns>Why the change stays; null when it was undone.</returns>
    private static async Task<string?> TryUndoAsync(SharedChange change, CancellationToken cancellationToken)
    {
        if (change.UndoAsync is not { } undoAsync)
        {
            return "only a test with exclusive access is followed by a reset";
        }

        try
        {
            await undoAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is not InstanceCrashedException)
        {
            return e.GetFirstLine();
        }
    }
}
