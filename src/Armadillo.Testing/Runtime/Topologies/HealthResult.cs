namespace Armadillo.Testing.Diagnostics;

/// <summary>The result of a health check of one server.</summary>
/// <param name="Instance">The name of the server.</param>
/// <param name="Health">Healthy or unhealthy.</param>
/// <param name="Detail">A description of what was observed.</param>
public sealed record HealthResult(string Instance, InstanceHealth Health, string Detail);
