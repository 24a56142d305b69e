using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Lets the kits remember the state that each test finds, before the first test that could change it.</summary>
internal sealed class KitStateCapture(TestBed testBed, LeasedTest test) : RestoringStep
{
    public override async Task BeginAsync()
    {
        if (testBed.HasKitState)
        {
            return;
        }

        foreach (var cleanup in testBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.RememberAsync(test.CancellationToken).ConfigureAwait(false);
        }

        testBed.NoteKitState();
    }

    /// <summary><see cref="ServerState"/> lets the kits return to this state, while it restores the servers.</summary>
    public override Task RestoreAsync(TestEnd end) => Task.CompletedTask;
}
