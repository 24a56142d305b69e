using System.Collections.Concurrent;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Health;

/// <summary>
/// Measures memory and processors of all instances until their topology stops: for failure bundles, metrics, and alerts about servers that
/// reach a limit.
/// Containers cost a request to their engine, so they are measured only when something uses the result.
/// </summary>
internal sealed class ResourceMonitor(string topology, IReadOnlyList<Instance> instances, LifecycleOptions options, TimeProvider time)
{
    /// <summary>Share of a limit that counts as reached.</summary>
    private const double AlertThreshold = 0.95;

    private readonly ConcurrentDictionary<Instance, Sample> _lastSamples = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(options.MeasurementInterval, time, cancellationToken).ConfigureAwait(false);
                await Task.WhenAll(instances.Where(instance => instance.Plan.Container is null || Telemetry.IsResourceUsageObserved || HasLimit(instance)).Select(instance => MeasureAsync(instance, cancellationToken))).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The topology ends.
        }
    }

    private bool HasLimit(Instance instance) => GetMaxMemory(instance) is not null || GetMaxProcessors(instance) is not null;

    private long? GetMaxMemory(Instance instance) => instance.Plan.Spec.Container?.MemoryBytes ?? options.MaxMemory;

    private double? GetMaxProcessors(Instance instance) => instance.Plan.Spec.Container?.Processors ?? options.MaxProcessors;

    private async Task MeasureAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (await instance.MeasureAsync(withSockets: false, cancellationToken).ConfigureAwait(false) is not { } usage)
        {
            return;
        }

        var now = time.GetTimestamp();
        var lastSample = _lastSamples.GetValueOrDefault(instance);

        // After a restart, the processor time starts from zero.
        var processors = lastSample is null || usage.ProcessorTime < lastSample.Usage.ProcessorTime ? 0 : (usage.ProcessorTime - lastSample.Usage.ProcessorTime) / time.GetElapsedTime(lastSample.Timestamp, now);
        instance.Parts.Health.Add(new UsageSample(time.GetUtcNow(), usage.MemoryBytes, processors));
        Telemetry.RecordInstanceUsage(topology, instance, usage.MemoryBytes, processors);
        var (maxMemory, maxProcessors) = (GetMaxMemory(instance), GetMaxProcessors(instance));
        var (isFull, isBusy) = (usage.MemoryBytes >= maxMemory * AlertThreshold, processors >= maxProcessors * AlertThreshold);
        if (isFull && lastSample?.IsFull != true)
        {
            instance.Parts.Alert(AlertKind.MemoryLimit, $"{instance.Name} uses {usage.MemoryBytes >> 20} of {maxMemory >> 20} MiB");
        }

        if (isBusy && lastSample?.IsBusy != true)
        {
            var text = FormattableString.Invariant($"{instance.Name} uses {processors:0.##} of {maxProcessors:0.##} processors");
            instance.Parts.Alert(AlertKind.ProcessorLimit, text);
        }

        _lastSamples[instance] = new Sample(usage, now, isFull, isBusy);
    }

    private sealed record Sample(ProcessUsage Usage, long Timestamp, bool IsFull, bool IsBusy);
}
