namespace Armadillo.Testing;

/// <summary>The health of an instance.</summary>
public enum InstanceHealth
{
    /// <summary>The instance has no health spec, or was not checked yet.</summary>
    Unknown,

    /// <summary>The last checks succeeded.</summary>
    Healthy,

    /// <summary>The last checks failed, as many as <see cref="HealthSpec.Retries"/>.</summary>
    Unhealthy,
}
