namespace Armadillo.Testing.Chaos.Models;

/// <summary>What a built-in model knows about its histories beyond its step function.</summary>
/// <param name="Decide">Gets the initial state and the operations of one key. Returns their verdict quickly, or Unknown.</param>
/// <param name="ListOutputs">Returns the outputs that an input might have had after some operations, the most likely first.</param>
/// <param name="HasSeen">Returns whether the first operation has seen the value that the second one writes.</param>
internal sealed record ModelShortcuts<TState, TInput, TOutput>(
    Func<TState, Operation<TInput, TOutput>[], Verdict> Decide,
    Func<TState, TInput, Operation<TInput, TOutput>[], IEnumerable<TOutput>> ListOutputs,
    Func<Operation<TInput, TOutput>, Operation<TInput, TOutput>, bool> HasSeen);
