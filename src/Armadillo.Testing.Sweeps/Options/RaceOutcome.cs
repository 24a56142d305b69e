namespace Armadillo.Testing.FailurePoints;

/// <summary>How one action of a race has ended.</summary>
/// <typeparam name="TResult">What the actions return.</typeparam>
/// <param name="Value">What it has returned; the default when it has thrown.</param>
/// <param name="Exception">What it has thrown; <see langword="null"/> when it has returned.</param>
public sealed record RaceOutcome<TResult>(TResult? Value, Exception? Exception);
