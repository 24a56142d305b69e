using System.Text.Json.Serialization;

namespace Armadillo.Testing.Events;

/// <summary>An event of a topology. The event log adds time and sequence.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(TopologyStateChanged), "topology-state")]
[JsonDerivedType(typeof(InstancePlanned), "instance-planned")]
[JsonDerivedType(typeof(InstanceStateChanged), "instance-state")]
[JsonDerivedType(typeof(InstanceLaunched), "instance-launched")]
[JsonDerivedType(typeof(InstanceExited), "instance-exited")]
[JsonDerivedType(typeof(InstanceCrashed), "instance-crashed")]
[JsonDerivedType(typeof(ConditionObserved), "condition-observed")]
[JsonDerivedType(typeof(ConditionMet), "condition-met")]
[JsonDerivedType(typeof(InstanceRetried), "instance-retried")]
[JsonDerivedType(typeof(HealthChanged), "health")]
[JsonDerivedType(typeof(FaultChanged), "fault")]
[JsonDerivedType(typeof(LinkFaultApplied), "link-fault")]
[JsonDerivedType(typeof(LinkFaultTookEffect), "link-fault-effect")]
[JsonDerivedType(typeof(LinkHealed), "link-healed")]
[JsonDerivedType(typeof(AlertRaised), "alert")]
[JsonDerivedType(typeof(Note), "note")]
[JsonDerivedType(typeof(TestStarted), "test-began")]
[JsonDerivedType(typeof(TestEnded), "test-ended")]
public abstract record LifecycleEvent
{
    private protected LifecycleEvent()
    {
    }

    /// <summary>The position in the log, from 1.</summary>
    [JsonPropertyOrder(-4)]
    public long Sequence { get; init; }

    /// <summary>The time of the event (UTC).</summary>
    [JsonPropertyOrder(-3)]
    public DateTimeOffset Time { get; init; }

    /// <summary>The monotonic time since the event log began.</summary>
    [JsonPropertyOrder(-2)]
    public TimeSpan Elapsed { get; init; }

    /// <summary>The name of the instance that the event concerns, or <see langword="null"/> for the topology as a whole.</summary>
    [JsonPropertyOrder(-1)]
    public string? Instance { get; init; }

    /// <summary>The name of the test that was running, when one was known.</summary>
    [JsonPropertyOrder(-1)]
    public string? Test { get; init; }

    /// <summary>Returns a one-line description, without the time and the instance.</summary>
    public abstract string Describe();

    /// <inheritdoc/>
    public sealed override string ToString() => Describe();
}
