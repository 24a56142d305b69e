using Armadillo.Testing.Plans;
using Armadillo.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TestBeds;

/// <summary>What the servers of a topology are estimated to take from this machine and from the container engine.</summary>
/// <param name="HostMemory">The bytes on this machine.</param>
/// <param name="EngineMemory">The bytes on the engine's machine, if that is another one.</param>
/// <param name="Engine">The engine; null if the topology has no containers, or the engine cannot be reached.</param>
/// <param name="HasNetwork">Whether the engine creates a network for the topology.</param>
internal sealed record ResourceNeeds(long HostMemory, long EngineMemory, EngineMachine? Engine, bool HasNetwork)
{
    public static ResourceNeeds None { get; } = new(0, 0, null, false);

    public static async Task<ResourceNeeds> EstimateAsync(IServiceProvider services, TopologySpec spec, long memoryPerInstance)
    {
        var containers = spec.Instances.Where(instance => instance.Container is not null).ToList();
        var engine = containers.Count == 0 ? null : await FindEngineAsync(services).ConfigureAwait(false);
        var elsewhere = engine is { Memory: not null } ? containers : [];
        var hasNetwork = engine is not null
            && containers.Exists(instance => !ContainerPlanner.IsOnHostNetwork(instance.Container!, engine.HasHostNetwork));
        return new(Estimate(spec.Instances.Where(instance => !elsewhere.Contains(instance))), Estimate(elsewhere), engine, hasNetwork);

        long Estimate(IEnumerable<InstanceSpec> instances) => (long)(KitMemory.CountShares(services, instances) * memoryPerInstance);
    }

    private static async Task<EngineMachine?> FindEngineAsync(IServiceProvider services)
    {
        try
        {
            return await services.GetRequiredService<IContainerEngine>().DescribeMachineAsync().ConfigureAwait(false);
        }
        catch (ProcessLaunchException)
        {
            // The start reports it.
            return null;
        }
    }
}
