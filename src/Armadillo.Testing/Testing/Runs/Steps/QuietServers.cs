using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Lets the servers finish what earlier tests have caused, when the options ask for it.</summary>
internal sealed class QuietServers(TopologyLease lease) : TestStep
{
    public override async Task BeginAsync()
    {
        if (lease.IsShared || !lease.TestBed.Options.WaitUntilQuiet)
        {
            return;
        }

        foreach (var cleanup in lease.TestBed.Services.GetServices<ITestCleanup>())
        {
            await cleanup.WaitUntilQuietAsync(lease.Run.CancellationToken).ConfigureAwait(false);
        }
    }
}
