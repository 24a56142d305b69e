using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Lets the servers finish what earlier tests have caused.</summary>
internal sealed class QuietServers(IServiceProvider services, LeasedTest test) : TestStep
{
    public override async Task BeginAsync()
    {
        foreach (var cleanup in services.GetServices<ITestCleanup>())
        {
            await cleanup.WaitUntilQuietAsync(test.CancellationToken).ConfigureAwait(false);
        }
    }
}
