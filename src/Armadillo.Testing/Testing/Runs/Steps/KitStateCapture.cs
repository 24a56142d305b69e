using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Lets the kits remember the state that each test finds, before the first test that could change it.</summary>
internal sealed class KitStateCapture(TopologyLease lease) : RestoringStep
{
    public override async Task BeginAsync()
    {
        if (lease.IsShared || lease.TestBed.HasKitState)
        {
            return;
        }

        foreach (var cleanup in lease.TestBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.RememberAsync(lease.Run.CancellationToken).ConfigureAwait(false);
        }

        lease.TestBed.NoteKitState();
    }

    /// <summary><see cref="ServerState"/> lets the kits return to this state, while it restores the servers.</summary>
    public override Task RestoreAsync(TestEnd end) => Task.CompletedTask;
}
