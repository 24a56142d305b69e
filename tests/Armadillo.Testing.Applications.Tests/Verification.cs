using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Applications.Tests;

internal static class Verification
{
    /// <summary>Compares no dumps after the following resets.</summary>
    public static void StopVerifying(this TopologyFixture<SystemSpec> servers) =>
        servers.Services.GetRequiredService<IOptions<TestOptions>>().Value.VerifyReset = false;
}
