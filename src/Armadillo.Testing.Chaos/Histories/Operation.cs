namespace Armadillo.Testing.Chaos;

/// <summary>One call of a client.</summary>
/// <typeparam name="TInput">What was asked for.</typeparam>
/// <typeparam name="TOutput">What was returned.</typeparam>
/// <param name="Client">The number of the client.</param>
/// <param name="Input">What it asked for.</param>
/// <param name="Output">What it got. Valid only when the operation has succeeded.</param>
/// <param name="Outcome">Whether it took effect.</param>
/// <param name="Start">When it began, by a monotonic clock that all clients share.</param>
/// <param name="End">When the client saw its end. Operations that touch in time count as concurrent.</param>
public readonly record struct Operation<TInput, TOutput>(
    int Client, TInput Input, TOutput Output, OperationOutcome Outcome, TimeSpan Start, TimeSpan End)
{
    /// <summary>Why it has not succeeded; <see langword="null"/> when that is not known.</summary>
    public string? Error { get; init; }
}
