using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Health;

namespace Armadillo.Testing.Topologies;

/// <summary>Watches health and resources of the instances of one topology until it begins to stop.</summary>
internal sealed class Monitors : IDisposable
{
    private readonly TopologyParts _parts;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<Task> _monitors = [];

    public Monitors(TopologyParts parts)
    {
        _parts = parts;
        StoppingToken = _stopping.Token;
    }

    /// <summary>Cancelled when the topology begins to stop.</summary>
    public CancellationToken StoppingToken { get; }

    public void WatchResources() =>
        _monitors.Enqueue(
            new ResourceMonitor(_parts.Name, _parts.Instances, _parts.Services.LifecycleOptions, _parts.Services.Time).RunAsync(StoppingToken));

    /// <summary>Watches the health of a running instance.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="onHealthy">Called after each check that found it healthy.</param>
    public void WatchHealth(Instance instance, Action onHealthy)
    {
        var spec = instance.Plan.Spec;
        var interval = _parts.Services.LifecycleOptions.HealthInterval ?? new HealthSpec { Condition = Condition.Launched }.Interval;
        var health = spec.Health ?? HealthSpec.CreateDefault(spec) with { Interval = interval };
        if (health != HealthSpec.None && !(health.IsDefault && spec.RunsToCompletion))
        {
            var monitor = new HealthMonitor(instance, health, _parts.Host, onHealthy);
            _monitors.Enqueue(monitor.RunAsync(() => _parts.Instances.Contains(instance), StoppingToken));
        }
    }

    /// <summary>Checks the health of an instance now, without waiting for the next check of its monitor.</summary>
    public async Task<HealthResult> CheckAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (instance.State != InstanceState.Running)
        {
            return instance.Parts.HasCompleted
                ? new HealthResult(instance.Name, InstanceHealth.Healthy, "has done its work")
                : new HealthResult(instance.Name, InstanceHealth.Unhealthy, instance.DescribeUnavailability() ?? $"{instance.State}");
        }

        var spec = instance.Plan.Spec.Health ?? HealthSpec.CreateDefault(instance.Plan.Spec);
        var observation = await HealthMonitor.CheckOnceAsync(instance, spec, _parts.Host, cancellationToken).ConfigureAwait(false);
        return new HealthResult(instance.Name, observation.IsMet ? InstanceHealth.Healthy : InstanceHealth.Unhealthy, observation.Summary);
    }

    /// <summary>Ends restarts and health checks.</summary>
    public async Task StopAsync(Problems problems)
    {
        await problems.TryAsync(_stopping.CancelAsync).ConfigureAwait(false);
        await Task.WhenAll(_monitors.Select(monitor => problems.TryAsync(() => monitor))).ConfigureAwait(false);
    }

    public void Dispose() => _stopping.Dispose();
}
