using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos;

/// <summary>What the clients of a chaos run do, and how their history is checked.</summary>
/// <remarks>An operation that returns has succeeded. One that throws or times out has an unknown outcome.</remarks>
public sealed class Workload
{
    private readonly Func<WorkloadContext, WorkloadRun> _begin;

    private Workload(Func<WorkloadContext, WorkloadRun> begin) => _begin = begin;

    /// <summary>
    /// Reads and writes keys, and checks that each behaves as a linearizable register. Half of the clients only read. Keys are new for each
    /// run, and every value is written once.
    /// </summary>
    /// <param name="read">Gets a key. Returns its value, or <see langword="null"/> when it is absent.</param>
    /// <param name="write">Gets a key and a value.</param>
    /// <param name="compareAndSet">Gets a key, the expected value and a new one. Returns whether it has replaced it. Default: none.</param>
    /// <param name="keys">
    /// How many keys are in use at a time. A key is replaced by a new one after about 200 operations. Default: 1.
    /// </param>
    public static Workload Register(
        Func<ChaosClient, string, CancellationToken, Task<string?>> read,
        Func<ChaosClient, string, string, CancellationToken, Task> write,
        Func<ChaosClient, string, string, string, CancellationToken, Task<bool>>? compareAndSet = null,
        int keys = 1)
    {
        ArgumentNullException.ThrowIfNull(read);
        ArgumentNullException.ThrowIfNull(write);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(keys);
        return new(context => new RegisterRun(context, read, write, compareAndSet, keys));
    }

    /// <summary>Adds unique values to a set, and checks at the end that no acknowledged one is lost and that none is invented.</summary>
    /// <param name="add">Gets the name of the set, which is new for each run, and a value.</param>
    /// <param name="read">Gets the name of the set. Returns all of its values.</param>
    public static Workload Set(
        Func<ChaosClient, string, string, CancellationToken, Task> add,
        Func<ChaosClient, string, CancellationToken, Task<IEnumerable<string>>> read)
    {
        ArgumentNullException.ThrowIfNull(add);
        ArgumentNullException.ThrowIfNull(read);
        return new(context => new SetRun(context, add, read));
    }

    /// <summary>Changes and reads data, and checks an invariant for everything that is read, such as a constant total.</summary>
    /// <typeparam name="TState">What a read returns.</typeparam>
    /// <param name="description">The invariant in words, for example <c>the total is 100</c>.</param>
    /// <param name="change">Makes a random change, for example a transfer.</param>
    /// <param name="read">Reads the data. Its result must not change afterwards.</param>
    /// <param name="holds">Returns whether the invariant holds. An exception counts as a violation.</param>
    public static Workload Invariant<TState>(
        string description,
        Func<ChaosClient, CancellationToken, Task> change,
        Func<ChaosClient, CancellationToken, Task<TState>> read,
        Func<TState, bool> holds)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(description);
        ArgumentNullException.ThrowIfNull(change);
        ArgumentNullException.ThrowIfNull(read);
        ArgumentNullException.ThrowIfNull(holds);
        return new(context => new InvariantRun<TState>(context, description, change, read, holds));
    }

    /// <summary>Makes any operations, and checks that they are linearizable against a model.</summary>
    /// <typeparam name="TState">The state of the model.</typeparam>
    /// <typeparam name="TInput">What a client asks for.</typeparam>
    /// <typeparam name="TOutput">What it gets.</typeparam>
    /// <param name="model">Their sequential behavior. The data must be in its initial state when the run begins.</param>
    /// <param name="next">Returns the next input of a client.</param>
    /// <param name="invoke">Sends it to the servers.</param>
    /// <param name="kind">
    /// Returns the kind of an input, such as <c>read</c>. Each kind must succeed for the run to pass. It can be left out where the input is
    /// an enum, a <see cref="RegisterCommand"/>, or an abstract type with a derived one for each kind.
    /// </param>
    /// <exception cref="ArgumentException">The model compares states or outputs by reference, or the kind is missing.</exception>
    public static Workload Linearizable<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Func<ChaosClient, TInput> next,
        Func<ChaosClient, TInput, CancellationToken, Task<TOutput>> invoke,
        Func<TInput, string>? kind = null)
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(next);
        ArgumentNullException.ThrowIfNull(invoke);
        _ = model.GetComparers();
        if (kind is null && typeof(TInput) is { IsEnum: false, IsAbstract: false } type && type != typeof(RegisterCommand))
        {
            throw new ArgumentException(
                $"The type {type.Name} does not tell reads from writes, so a run could pass without a read. Pass {nameof(kind)}.",
                nameof(kind));
        }

        kind ??= static input => input switch
        {
            Enum value => value.ToString(),
            RegisterCommand command => RegisterRun.GetKind(command),
            _ => input?.GetType().Name ?? "null",
        };
        return new(context => new ModelRun<TState, TInput, TOutput>(context, model, next, invoke, kind));
    }

    internal WorkloadRun Begin(WorkloadContext context) => _begin(context);
}
