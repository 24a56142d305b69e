using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Models;

namespace Armadillo.Testing.Chaos;

/// <summary>Creates the models that a history is checked against.</summary>
public static class Model
{
    /// <summary>
    /// One register with compare-and-set for each key, which makes a key-value store. Every key is absent at first, and is checked alone.
    /// </summary>
    public static Model<string?, RegisterCommand, RegisterResult> Register { get; } = RegisterModel.Create();

    /// <summary>Creates a model from the sequential behavior of an object.</summary>
    /// <remarks>
    /// <list type="bullet">
    /// <item><description>The step function must accept every input in every state.</description></item>
    /// <item><description>Collections, records, tuples and <c>JsonNode</c> are compared by their content, and other types by their
    /// <c>Equals</c>. A class without one is refused, unless you set <c>OutputComparer</c> or <c>StateComparer</c>.</description></item>
    /// </list>
    /// </remarks>
    /// <typeparam name="TState">The state of the object. It must be immutable, and equal states should be equal.</typeparam>
    /// <typeparam name="TInput">The type of an operation's input.</typeparam>
    /// <typeparam name="TOutput">The type of an operation's output.</typeparam>
    /// <param name="initial">The state before the first operation.</param>
    /// <param name="step">Returns the state after an operation, and the output that the client must get. It has no side effects.</param>
    public static Model<TState, TInput, TOutput> Create<TState, TInput, TOutput>(
        TState initial, Func<TState, TInput, (TState State, TOutput Output)> step)
    {
        ArgumentNullException.ThrowIfNull(step);
        return new(initial, step);
    }
}

/// <summary>The behavior of an object whose operations run one after another.</summary>
/// <typeparam name="TState">The state of the object.</typeparam>
/// <typeparam name="TInput">The type of an operation's input.</typeparam>
/// <typeparam name="TOutput">The type of an operation's output.</typeparam>
public sealed record Model<TState, TInput, TOutput>
{
    internal Model(TState initial, Func<TState, TInput, (TState State, TOutput Output)> step) => (Initial, Step) = (initial, step);

    /// <summary>The state before the first operation; with <see cref="Key"/>, that of each key.</summary>
    public TState Initial { get; init; }

    /// <summary>Returns the state after an operation, and its output.</summary>
    public Func<TState, TInput, (TState State, TOutput Output)> Step { get; }

    /// <summary>
    /// Returns the key of an operation. Each key has its own state and is checked alone, which is much faster. Default: one state.
    /// </summary>
    public Func<TInput, object?>? Key { get; init; }

    /// <summary>
    /// Returns whether an operation with this output never changes the state, like a read. This speeds up the check. By default, any
    /// operation may change the state.
    /// </summary>
    public Func<TInput, TOutput, bool>? IsReadOnly { get; init; }

    /// <summary>Compares states. Default: collections, records, tuples and JSON by their content, other types by their equality.</summary>
    public IEqualityComparer<TState>? StateComparer { get; init; }

    /// <summary>Compares outputs. Default: as for states.</summary>
    public IEqualityComparer<TOutput>? OutputComparer { get; init; }

    /// <summary>Rewrites the operations of one key into ones that have the same verdict and are faster to check.</summary>
    internal Func<Operation<TInput, TOutput>[], Operation<TInput, TOutput>[]>? Simplify { get; init; }

    /// <summary>What a built-in model knows beyond its step function; null for other models.</summary>
    internal ModelShortcuts<TState, TInput, TOutput>? Shortcuts { get; init; }

    /// <summary>Whether repeating operations leads to no more states than there are operations, as for a register.</summary>
    internal bool HasFewStates { get; init; }

    /// <exception cref="ArgumentException">States or outputs can be compared only by reference.</exception>
    internal (IEqualityComparer<TState> States, IEqualityComparer<TOutput> Outputs) GetComparers() => (
        StateComparer ?? ValueComparer.Create<TState>($"set {nameof(StateComparer)} of the model"),
        OutputComparer ?? ValueComparer.Create<TOutput>($"set {nameof(OutputComparer)} of the model"));
}
