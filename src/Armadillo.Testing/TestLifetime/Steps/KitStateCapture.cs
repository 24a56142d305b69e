using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Lets the kits remember the state that each test finds, before the first test that could change it.</summary>
internal sealed class RememberedState(Turn turn) : TestStep
{
    public override async Task BeginAsync()
    {
        if (turn.IsShared || turn.TestBed.RememberedTopology == turn.Topology)
        {
            return;
        }

        foreach (var cleanup in turn.TestBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.RememberAsync(turn.Run.CancellationToken).ConfigureAwait(false);
        }

        turn.TestBed.RememberedTopology = turn.Topology;
    }
}
