using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Lets the servers finish what earlier tests have caused, when the options ask for it.</summary>
internal sealed class QuietServers(Turn turn) : TestStep
{
    public override async Task BeginAsync()
    {
        if (turn.IsShared || !turn.TestBed.Options.WaitUntilQuiet)
        {
            return;
        }

        foreach (var cleanup in turn.TestBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.WaitUntilQuietAsync(turn.Run.CancellationToken).ConfigureAwait(false);
        }
    }
}
