namespace Armadillo.Testing;

/// <summary>The health of one server when it was asked for.</summary>
/// <param name="Instance">Name of the server.</param>
/// <param name="Health">Healthy or unhealthy.</param>
/// <param name="Detail">What was seen.</param>
public sealed record HealthResult(string Instance, InstanceHealth Health, string Detail);
