using System.ComponentModel;
using System.Globalization;

namespace Armadillo.Testing.Events;

/// <summary>The state of the topology changed.</summary>
/// <param name="From">The name of the previous state.</param>
/// <param name="To">The name of the new state.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TopologyStateChanged(string From, string To) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"topology {To.ToLowerInvariant()}";
}

/// <summary>An instance was planned.</summary>
/// <param name="Endpoint">The address on which the instance will listen; empty when it has no port.</param>
/// <param name="Directory">The instance's directory.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstancePlanned(string Endpoint, string Directory) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => Endpoint.Length > 0 ? $"planned at {Endpoint}" : "planned";
}

/// <summary>The state of an instance changed.</summary>
/// <param name="From">The name of the previous state.</param>
/// <param name="To">The name of the new state.</param>
/// <param name="Reason">The reason, when the state alone does not explain it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceStateChanged(string From, string To, string? Reason) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => Reason is null ? $"{From} -> {To}" : $"{From} -> {To} ({Reason})";
}

/// <summary>The process of an instance was started.</summary>
/// <param name="Pid">The process ID.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceLaunched(int Pid) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => Pid == 0 ? "launched" : string.Create(CultureInfo.InvariantCulture, $"launched, pid {Pid}");
}

/// <summary>The process of an instance ended.</summary>
/// <param name="Exit">A description of how the process ended.</param>
/// <param name="WasRequested">
/// Whether the exit was requested or the executable ran to completion. A value of <see langword="false"/> means a crash, which a test may
/// expect.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceExited(string Exit, bool WasRequested) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => WasRequested ? Exit : $"{Exit}, not requested";
}

/// <summary>A crash was analysed.</summary>
/// <param name="Summary">The crash report in one line.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceCrashed(string Summary) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => Summary;
}

/// <summary>A pending condition was checked with a new result.</summary>
/// <param name="Condition">A description of the condition.</param>
/// <param name="Observation">A description of what was observed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConditionObserved(string Condition, string Observation) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"waiting for {Condition}: {Observation}";
}

/// <summary>A condition became true.</summary>
/// <param name="Condition">A description of the condition.</param>
/// <param name="Observation">A description of what was observed.</param>
/// <param name="Duration">The duration of the wait.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConditionMet(string Condition, string Observation, TimeSpan Duration) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() =>
        string.Create(CultureInfo.InvariantCulture, $"{Condition}: {Observation} (after {Duration.TotalMilliseconds:F0} ms)");
}

/// <summary>An instance was disturbed on purpose, or resumed.</summary>
/// <param name="Fault">The action, for example <c>kill</c> or <c>suspend</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FaultChanged(string Fault) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"fault: {Fault}";
}

/// <summary>A link fault has begun.</summary>
/// <param name="Fault">The kind of fault and its instances, for example <c>partition of agent-1 from agent-2, agent-3</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkFaultApplied(string Fault) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"link fault: {Fault}";
}

/// <summary>A link fault was healed.</summary>
/// <param name="Fault">The kind of fault and its instances.</param>
/// <param name="Duration">How long the fault was active.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkHealed(string Fault, TimeSpan Duration) : LifecycleEvent
{
    /// <summary>The number of connections that the fault has affected; null when that is not known.</summary>
    public int? AffectedConnections { get; init; }

    /// <summary>The number of bytes that the fault has held, delayed or discarded; null when that is not known.</summary>
    public long? AffectedBytes { get; init; }

    private string Effect => AffectedConnections switch
    {
        null => "",
        0 => ", no effect",
        1 => string.Create(CultureInfo.InvariantCulture, $", affected 1 connection and {AffectedBytes} bytes"),
        _ => string.Create(CultureInfo.InvariantCulture, $", affected {AffectedConnections} connections and {AffectedBytes} bytes"),
    };

    /// <inheritdoc/>
    public override string Describe() =>
        string.Create(CultureInfo.InvariantCulture, $"link healed: {Fault} (after {Duration.TotalMilliseconds:F0} ms{Effect})");
}

/// <summary>A note from a kit or a test.</summary>
/// <param name="Text">The remark.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Note(string Text) : LifecycleEvent
{
    /// <summary>Whether the text is also written to the output of the running test. Default: false.</summary>
    public bool IsWarning { get; init; }

    /// <inheritdoc/>
    public override string Describe() => Text;
}

/// <summary>A failed operation is repeated.</summary>
/// <param name="Operation"><c>start</c> for a start that failed, <c>run</c> for an instance that crashed or was unhealthy.</param>
/// <param name="Number">The number of the attempt, from 1.</param>
/// <param name="Limit">The maximum number of restarts.</param>
/// <param name="Pause">The pause before the next attempt.</param>
/// <param name="Reason">A one-line description of the failure.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstanceRetried(string Operation, int Number, int Limit, TimeSpan Pause, string Reason) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => string.Create(
        CultureInfo.InvariantCulture, $"{(Operation == "start" ? "starting again" : "restarting")} ({Number} of {Limit}) in {Pause.TotalMilliseconds:F0} ms: {Reason}");
}

/// <summary>The health of an instance changed.</summary>
/// <param name="From">The name of the previous health state.</param>
/// <param name="To">The name of the new health state.</param>
/// <param name="Detail">The result of the last check.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HealthChanged(string From, string To, string Detail) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"health {From} -> {To} ({Detail})";
}

/// <summary>A test began.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TestStarted : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"test begins: {Test}";
}

/// <summary>A test ended.</summary>
/// <param name="Outcome">The outcome of the test.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TestEnded(string Outcome) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"test {Outcome.ToLowerInvariant()}: {Test}";
}
