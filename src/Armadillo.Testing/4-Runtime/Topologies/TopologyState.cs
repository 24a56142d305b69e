namespace Armadillo.Testing;

/// <summary>State of a topology.</summary>
public enum TopologyState
{
    /// <summary>Planned.</summary>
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
