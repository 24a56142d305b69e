using System.Collections.Immutable;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.Instances;

/// <summary>What monitors have seen of an instance.</summary>
internal sealed class HealthRecord(InstanceParts parts)
{
    private const int MaxSamples = 600;

    private volatile InstanceHealth _health;
    private volatile ImmutableQueue<UsageSample> _samples = [];
    private int _sampleCount;

    public InstanceHealth Health => _health;

    /// <summary>What the last health check saw; null before the first one.</summary>
    public string? Detail { get; private set; }

    /// <summary>What the server has used in the last minutes, oldest first.</summary>
    public ImmutableQueue<UsageSample> Samples => _samples;

    /// <summary>Sets the result of a health check.</summary>
    /// <param name="health">The health.</param>
    /// <param name="detail">What was seen.</param>
    /// <param name="isExpected">Whether it is no news, because every server that is ready begins like this.</param>
    public void Set(InstanceHealth health, string detail, bool isExpected = false)
    {
        Detail = detail;
        var from = _health;
        if (from == health)
        {
            return;
        }

        _health = health;
        if (isExpected && from == InstanceHealth.Unknown)
        {
            return;
        }

        parts.Host.Events.Append(new HealthChanged(from.ToString(), health.ToString(), detail) { Instance = parts.Name });
        if (health == InstanceHealth.Unhealthy)
        {
            parts.Alert(AlertKind.Unhealthy, $"{parts.Name} is unhealthy: {detail}");
        }
    }

    public void Add(UsageSample sample)
    {
        var samples = _samples.Enqueue(sample);
        _samples = ++_sampleCount > MaxSamples ? samples.Dequeue() : samples;
    }
}

/// <summary>What a server used at one moment.</summary>
/// <param name="Time">When.</param>
/// <param name="MemoryBytes">Memory in use.</param>
/// <param name="Processors">Number of processors that it kept busy since the previous sample.</param>
internal sealed record UsageSample(DateTimeOffset Time, long MemoryBytes, double Processors);
