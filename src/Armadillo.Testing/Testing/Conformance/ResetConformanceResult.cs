namespace Armadillo.Testing.Conformance;

/// <summary>How the resets of a conformance run that passed were done.</summary>
/// <param name="FastResets">Rounds that ended on the fast path.</param>
/// <param name="SlowResets">Rounds that ended on the kit's slow path.</param>
/// <param name="FreshTopologies">Rounds in which the slow path failed, so that the topology was replaced and nothing was compared.</param>
/// <param name="Faults">Rounds in which the server was also killed, stopped, restarted or suspended.</param>
public sealed record ResetConformanceResult(int FastResets, int SlowResets, int FreshTopologies, int Faults);
