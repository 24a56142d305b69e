using System.ComponentModel;
using Armadillo.Testing.Events;

namespace Armadillo.Testing;

/// <summary>Something needs attention although the topology keeps running. With the option <c>Tests:FailOnAlerts</c> the running test fails.</summary>
/// <param name="Alert">The kind of alert.</param>
/// <param name="Text">A description of what was observed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AlertRaised(AlertKind Alert, string Text) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"ALERT {Text}";
}

/// <summary>Specifies the kind of an alert.</summary>
public enum AlertKind
{
    /// <summary>An instance was not ready in time.</summary>
    StartTimeout,

    /// <summary><see cref="HealthSpec.Retries"/> consecutive health checks of an instance failed.</summary>
    Unhealthy,

    /// <summary>An instance did not stop within its grace period.</summary>
    StopTimeout,

    /// <summary>A container is close to its memory limit, or was killed for exceeding it.</summary>
    MemoryLimit,

    /// <summary>A container is close to its CPU limit.</summary>
    ProcessorLimit,
}
