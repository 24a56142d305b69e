using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Health;

/// <summary>Checks the health of one instance until its topology stops. Pauses while the instance is suspended or not running.</summary>
internal sealed class HealthMonitor(Instance instance, HealthSpec spec, InstanceHost host, Action onHealthy)
{
    private bool _wasHealthy;

    /// <param name="isPartOfTopology">Whether the topology still has the instance.</param>
    /// <param name="cancellationToken">Cancelled when the topology ends.</param>
    public async Task RunAsync(Func<bool> isPartOfTopology, CancellationToken cancellationToken)
    {
        object? run = null;
        var startTimestamp = host.Time.GetTimestamp();
        var failures = 0;
        try
        {
            await (spec.IsDefault ? Task.Delay(spec.Interval, host.Time, cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
            while (isPartOfTopology())
            {
                if (instance.State == InstanceState.Running)
                {
                    if (run != instance.Parts.Run)
                    {
                        // After a restart, counting starts again.
                        (run, startTimestamp, failures, _wasHealthy) = (instance.Parts.Run, host.Time.GetTimestamp(), 0, false);
                    }

                    var checkTimestamp = host.Time.GetTimestamp();
                    var observation = await CheckOnceAsync(instance, spec, host, cancellationToken).ConfigureAwait(false);
                    if (instance.State != InstanceState.Running || run != instance.Parts.Run)
                    {
                        // Stopped or suspended during the check, whose result means nothing then.
                        continue;
                    }

                    // That a process is suspended is certain at once.
                    failures = observation.IsMet ? 0 : instance.IsSuspendedFromOutside ? spec.Retries : failures + 1;
                    Evaluate(observation, ref failures, host.Time.GetElapsedTime(startTimestamp));
                    if (failures >= spec.Retries && spec.RestartWhenUnhealthy)
                    {
                        var duration = host.Time.GetElapsedTime(checkTimestamp);
                        await instance.Parts.Exit.RestartUnhealthyAsync(observation, duration).ConfigureAwait(false);
                    }
                }

                await Task.Delay(spec.Interval, host.Time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The topology ends.
        }
    }

    private void Evaluate(Observation observation, ref int failures, TimeSpan age)
    {
        Telemetry.RecordHealthCheck(host.Topology, instance, observation.IsMet);
        if (observation.IsMet)
        {
            _wasHealthy = true;
            instance.Parts.Health.Set(InstanceHealth.Healthy, observation.Summary, isExpected: spec.IsDefault);
            onHealthy();
        }
        else if (age < spec.StartPeriod && !_wasHealthy)
        {
            failures = 0;
        }
        else if (failures >= spec.Retries)
        {
            instance.Parts.Health.Set(InstanceHealth.Unhealthy, observation.Summary);
        }
    }

    /// <summary>Checks the health of an instance now.</summary>
    public static async Task<Observation> CheckOnceAsync(Instance instance, HealthSpec spec, InstanceHost host, CancellationToken cancellationToken)
    {
        if (instance.IsSuspendedFromOutside)
        {
            return new Observation(spec.Condition.Description, IsMet: false, instance.DescribeUnavailability() ?? "suspended from outside");
        }

        using var wait = host.Waits.Create(spec.Condition, instance);
        return await wait.CheckOnceAsync(host.Deadlines.After(spec.Timeout), cancellationToken).ConfigureAwait(false);
    }
}
