using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>Stops instances for a reset and starts them again, in the order of their dependencies.</summary>
internal sealed class InstanceRestarts(Topology topology)
{
    private readonly HashSet<Instance> _stopped = [];

    /// <summary>The instances that were stopped, in the order of the topology.</summary>
    public IReadOnlyList<Instance> Stopped => [.. topology.Instances.Where(_stopped.Contains)];

    /// <summary>Whether one of them may still be at work when it is ready.</summary>
    public bool HasApplication => _stopped.Any(instance => Dependents.IsApplication(topology, instance));

    /// <summary>Stops instances, dependents first. One that is not running is only noted for the start.</summary>
    public async Task StopAsync(IEnumerable<Instance> instances, CancellationToken cancellationToken)
    {
        foreach (var level in GetLevels([.. instances.Where(_stopped.Add)]).Reverse())
        {
            await Task.WhenAll(level.Select(instance => instance.StopAsync(cancellationToken))).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the stopped instances, and restores servers before their dependents start.</summary>
    /// <param name="restored">The servers that take the slow path.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task StartAsync(IReadOnlyCollection<ServerBaseline> restored, CancellationToken cancellationToken)
    {
        foreach (var level in GetLevels([.. _stopped.Union(restored.Select(server => server.Instance))]))
        {
            await Task.WhenAll(level.Select(async instance =>
            {
                var server = restored.FirstOrDefault(server => server.Instance == instance);
                if (_stopped.Contains(instance) && server is not DataDirectoryBaseline)
                {
                    // A failure is no crash of the test: the next one gets a fresh topology.
                    await instance.Parts.Start.RunAsync(onLaunched: null, crashEndsWaits: false, cancellationToken).ConfigureAwait(false);
                }

                if (server is not null)
                {
                    server.ForgetKeptObjects();
                    await server.RestoreAsync(cancellationToken).ConfigureAwait(false);
                }
            })).ConfigureAwait(false);
        }
    }

    /// <summary>An instance has more dependencies than each of them. Equals start together, as the members of a quorum must.</summary>
    private IEnumerable<IGrouping<int, Instance>> GetLevels(List<Instance> instances) => instances
        .GroupBy(instance => Dependents.GetDependencies(topology, instance).Count(instances.Contains))
        .OrderBy(level => level.Key);
}
