namespace Armadillo.Testing;

/// <summary>The state of a topology.</summary>
public enum TopologyState
{
    /// <summary>The topology is planned but has not started.</summary>
    Created,

    /// <summary>Instances are being started.</summary>
    Starting,

    /// <summary>All instances are ready, and the readiness condition of the topology is met.</summary>
    Running,

    /// <summary>Instances are being stopped.</summary>
    Stopping,

    /// <summary>All instances are gone.</summary>
    Stopped,
}
