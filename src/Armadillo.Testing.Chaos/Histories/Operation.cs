namespace Armadillo.Testing.Chaos;

/// <summary>One call of a client.</summary>
/// <typeparam name="TInput">The type of the operation's input.</typeparam>
/// <typeparam name="TOutput">The type of the operation's output.</typeparam>
/// <param name="Client">The number of the client.</param>
/// <param name="Input">The input that the client sent.</param>
/// <param name="Output">The output that the client received. It is valid only if the operation succeeded.</param>
/// <param name="Outcome">Whether the operation took effect.</param>
/// <param name="Start">When the operation began, by a monotonic clock that all clients share.</param>
/// <param name="End">The time when the client saw the operation end. Operations whose intervals touch count as concurrent.</param>
public readonly record struct Operation<TInput, TOutput>(
    int Client, TInput Input, TOutput Output, OperationOutcome Outcome, TimeSpan Start, TimeSpan End)
{
    /// <summary>The reason why the operation did not succeed, or <see langword="null"/> if it is unknown.</summary>
    public string? Error { get; init; }
}
