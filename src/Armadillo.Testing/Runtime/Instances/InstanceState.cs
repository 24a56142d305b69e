namespace Armadillo.Testing;

/// <summary>The state of an instance.</summary>
public enum InstanceState
{
    /// <summary>The instance is planned but has never been launched.</summary>
    Created,

    /// <summary>The instance has been launched but is not ready yet.</summary>
    Starting,

    /// <summary>The instance is ready.</summary>
    Running,

    /// <summary>The instance is suspended by SIGSTOP.</summary>
    Suspended,

    /// <summary>The instance is stopping.</summary>
    Stopping,

    /// <summary>The instance has stopped, and can be started again.</summary>
    Stopped,

    /// <summary>The instance has crashed, and can be started again.</summary>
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
