using Armadillo.Testing.Native;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Topologies;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Standby;

/// <summary>
/// The topology that the next run of the tests will use. It is started while the tests of this run use theirs, no test ever uses it, and at the end its servers keep
/// running. The next run takes them over when its spec, programs and environment are the same.
/// </summary>
internal abstract class WarmTopology
{
    /// <summary>Returns null when it is not possible here.</summary>
    /// <param name="fixture">The fixture whose servers wait.</param>
    /// <param name="spec">Its spec.</param>
    /// <param name="duration">How long the servers wait.</param>
    /// <param name="provider">The service container of the fixture.</param>
    /// <param name="writeLine">Shows why something is not possible.</param>
    public static WarmTopology? Create(
        Type fixture, ITopologySpec spec, TimeSpan duration, IServiceProvider provider, Action<string> writeLine)
    {
        if (!HostPlatform.IsLinux || provider.GetRequiredService<IProcessLauncher>() is not LinuxProcessLauncher launcher)
        {
            writeLine("Tests:KeepWarm has no effect: it needs the launcher for Linux");
            return null;
        }

        var services = new WarmServices(
            (TopologyStarter)provider.GetRequiredService<ITopologyStarter>(),
            provider.GetRequiredService<TopologyPlanner>(),
            provider.GetRequiredService<TopologyServices>(),
            provider.GetRequiredService<WorkspaceRoot>(),
            provider.GetRequiredService<TimeProvider>());
        return new LinuxWarmTopology(fixture, spec, duration, services, launcher, writeLine);
    }

    /// <summary>Continues with the servers that the last run has left.</summary>
    /// <param name="spec">What the fixture asks for.</param>
    /// <param name="onCreated">Gets the topology before it is ready.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The topology; null when there are no such servers.</returns>
    public abstract Task<Topology?> TakeOverAsync(TopologySpec spec, Action<Topology> onCreated, CancellationToken cancellationToken);

    /// <summary>Begins to start the topology for the next run, unless that was done before.</summary>
    public abstract void StartForNextRun();

    /// <summary>Leaves the servers to the next run. The service container must be disposed afterwards.</summary>
    public abstract Task HandOverAsync();
}
