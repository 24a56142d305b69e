namespace Armadillo.Testing;

/// <summary>State of an instance.</summary>
public enum InstanceState
{
    /// <summary>Planned, never launched.</summary>
    Created,

    /// <summary>Launched, not ready yet.</summary>
    Starting,

    /// <summary>Ready.</summary>
    Running,

    /// <summary>Suspended by SIGSTOP.</summary>
    Suspended,

    /// <summary>Stopping.</summary>
    Stopping,

    /// <summary>Stopped. Can be started again.</summary>
    Stopped,

    /// <summary>Crashed. Can be started again.</summary>
    Crashed,
}

/// <summary>Allowed transitions.</summary>
internal static class InstanceStates
{
    public static bool CanTransition(InstanceState from, InstanceState to) => (from, to) switch
    {
        (InstanceState.Created or InstanceState.Stopped or InstanceState.Crashed, InstanceState.Starting) => true,
        (InstanceState.Starting, InstanceState.Running or InstanceState.Stopping or InstanceState.Crashed) => true,
        (InstanceState.Starting or InstanceState.Running or InstanceState.Suspended, InstanceState.Stopped) => true,
        (InstanceState.Running, InstanceState.Suspended or InstanceState.Stopping or InstanceState.Crashed) => true,
        (InstanceState.Suspended, InstanceState.Running or InstanceState.Stopping or InstanceState.Crashed) => true,
        (InstanceState.Stopping, InstanceState.Stopped) => true,
        _ => false,
    };

    /// <summary>Whether a process exists in this state.</summary>
    public static bool HasProcess(InstanceState state) =>
        state is InstanceState.Starting or InstanceState.Running or InstanceState.Suspended or InstanceState.Stopping;
}
