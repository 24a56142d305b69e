using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos;

/// <summary>Defines the operations of the clients in a chaos run, and how their history is checked.</summary>
/// <remarks>
/// <para>
/// An operation that returns has succeeded. One that throws or times out has an unknown outcome.
/// </para>
/// <para>After the faults, every client performs its last reads, and all of them must agree.</para>
/// <list type="bullet">
/// <item><description>A last read that times out is repeated with four times the limit, from <c>OperationTimeout</c> up to
/// <c>RecoveryTimeout</c>.</description></item>
/// <item><description>A read of a set counts only if it contains a value that was added after the faults, so a lagging replica raises no
/// false alarm. Missing values get <c>SettleTimeout</c> to appear. An unacknowledged value may be missing, but then it must be missing for
/// every reader.</description></item>
/// </list>
/// </remarks>
public sealed partial class Workload
{
    private readonly Type _historyType;
    private readonly Func<WorkloadContext, WorkloadRun> _begin;

    private Workload(Type historyType, Func<WorkloadContext, WorkloadRun> begin) => (_historyType, _begin) = (historyType, begin);

    /// <summary>The checkers that the test has added. Each gets the history.</summary>
    internal IReadOnlyList<Func<object, CheckLimits, CancellationToken, CheckResult>> AddedChecks { get; private init; } = [];

    /// <summary>
    /// Reads and writes keys, and checks that each behaves as a linearizable register. Half of the clients only read. Keys are new for each
    /// run, and every value is written once.
    /// </summary>
    /// <param name="read">Returns the value of the given key, or <see langword="null"/> if the key is absent.</param>
    /// <param name="write">Writes the given value to the given key.</param>
    /// <param name="compareAndSet">
    /// Receives a key, the expected value and a new value, and returns whether the value was replaced. Default: none.
    /// </param>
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
        return Create(context => new RegisterRun(context, read, write, compareAndSet, keys));
    }

    /// <summary>
    /// Adds unique values to a set. At the end every client reads it, and none may lack an acknowledged value or find an invented one.
    /// </summary>
    /// <param name="add">Adds the given value to the named set. The name is new for each run.</param>
    /// <param name="read">Returns all values of the named set.</param>
    /// <remarks>
    /// <para>
    /// If a driver or a load balancer chooses the server, the clients may all miss a damaged one. Pass the servers to <c>Set</c>, which
    /// then reads from each of them.
    /// </para>
    /// <para>
    /// The example tests a lock with a lease, which fails when its holder pauses for too long. Two instances with the role <c>web</c> take
    /// the lock, read a list, and write it back with one more value. Two holders at the same time lose a value. Make <c>FaultDuration</c>
    /// more than twice the lease, because the shortest fault lasts half as long. A suspension must hit the holder between its read and its
    /// write, so put a short delay there and allow for many faults.
    /// </para>
    /// </remarks>
    /// <example>
    /// <code>
    /// var holders = bank.Topology.GetInstancesByRole("web");
    /// var guardedList = Workload.Set(
    ///     add: async (client, set, value, token) =&gt;
    ///         (await client.Pick(holders).HttpClient.PostAsync($"/lists/{set}/{value}", null, token)).EnsureSuccessStatusCode(),
    ///     read: async (client, set, token) =&gt;
    ///         (await client.Pick(holders).HttpClient.GetFromJsonAsync&lt;string[]&gt;($"/lists/{set}", token))!);
    ///
    /// await Chaos.On(bank.Topology)
    ///     .With(Nemesis.Suspend(Target.One.Of("web")))
    ///     .Run(guardedList)
    ///     .CheckAsync(TimeSpan.FromMinutes(1), new ChaosOptions { FaultDuration = TimeSpan.FromSeconds(4) });
    /// </code>
    /// </example>
    public static Workload Set(
        Func<ChaosClient, string, string, CancellationToken, Task> add,
        Func<ChaosClient, string, CancellationToken, Task<IEnumerable<string>>> read)
    {
        ArgumentNullException.ThrowIfNull(add);
        ArgumentNullException.ThrowIfNull(read);
        return Create(context => new SetRun(context, add, [new SetSource(Server: null, read)]));
    }

    /// <summary>
    /// Adds unique values to a set. At the end each server is read, and none may lack an acknowledged value or have an invented one.
    /// </summary>
    /// <typeparam name="TServer">A server or a connection to one.</typeparam>
    /// <param name="add">Adds the given value to the named set. The name is new for each run.</param>
    /// <param name="servers">The servers that must each have all values; at least one.</param>
    /// <param name="read">Returns all values that the given server has in the named set.</param>
    public static Workload Set<TServer>(
        Func<ChaosClient, string, string, CancellationToken, Task> add,
        IReadOnlyList<TServer> servers,
        Func<TServer, string, CancellationToken, Task<IEnumerable<string>>> read)
    {
        ArgumentNullException.ThrowIfNull(add);
        ArgumentNullException.ThrowIfNull(servers);
        ArgumentOutOfRangeException.ThrowIfZero(servers.Count, nameof(servers));
        ArgumentNullException.ThrowIfNull(read);
        var sources = servers
            .Select((server, index) => new SetSource(ServerNames.Get(servers, index), (_, set, token) => read(server, set, token)))
            .ToList();
        return Create(context => new SetRun(context, add, sources));
    }

    /// <summary>Changes and reads data, and checks an invariant for everything that is read, such as a constant total.</summary>
    /// <typeparam name="TState">The type of the data that a read returns.</typeparam>
    /// <param name="description">A description of the invariant, for example <c>the total is 100</c>.</param>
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
        return Create(context => new InvariantRun<TState>(context, description, change, read, holds));
    }

    /// <summary>
    /// Runs concurrent transactions that append unique values to lists and read those lists. It checks that they have no anomaly which an
    /// isolation level forbids, and that no acknowledged append is lost.
    /// </summary>
    /// <param name="isolation">The isolation level to check.</param>
    /// <param name="execute">Begins a database transaction, calls <see cref="ListAppendTransaction.RunAsync"/>, and commits.</param>
    /// <param name="keys">
    /// How many lists are in use at a time; fewer cause more conflicts. Keys are new for each run, and one is replaced after 32 appends.
    /// Default: 4.
    /// </param>
    public static Workload Transactions(
        IsolationGuarantee isolation, Func<ChaosClient, ListAppendTransaction, CancellationToken, Task> execute, int keys = 4)
    {
        ListAppendChecker.ThrowIfUndefined(isolation);
        ArgumentNullException.ThrowIfNull(execute);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(keys);
        return Create(context => new TransactionRun(context, isolation, execute, keys));
    }

    /// <summary>Performs operations of your choice, and checks that they are linearizable against a model.</summary>
    /// <typeparam name="TState">The state of the model.</typeparam>
    /// <typeparam name="TInput">The type of an operation's input.</typeparam>
    /// <typeparam name="TOutput">The type of an operation's output.</typeparam>
    /// <param name="model">Their sequential behavior. The data must be in its initial state when the run begins.</param>
    /// <param name="next">Returns the next input of a client.</param>
    /// <param name="invoke">Sends the input to the servers.</param>
    /// <param name="kind">
    /// Returns the kind of an input, such as <c>read</c>. Each kind must succeed for the run to pass. It can be left out where the input is
    /// an enum, a <see cref="RegisterCommand"/>, or an abstract type with a derived one for each kind.
    /// </param>
    /// <exception cref="ArgumentException">The model compares states or outputs by reference, or the kind is missing.</exception>
    /// <remarks>
    /// A model is an initial state and a step function, which returns the next state and the expected output. States must be immutable, and
    /// the step function must accept every input in every state. The data must be in the initial state, so use <c>client.RunId</c> in its
    /// names, or restore it in <c>Arrange</c>. This workload has no last reads.
    /// </remarks>
    /// <example>
    /// <code>
    /// var counter = Model.Create(0L, (long count, int amount) =&gt; (count + amount, count + amount)) with
    /// {
    ///     IsReadOnly = (amount, _) =&gt; amount == 0,
    /// };
    /// var workload = Workload.Linearizable(
    ///     counter,
    ///     next: client =&gt; client.Random.Next(3),
    ///     invoke: (client, amount, token) =&gt; IncrementAsync(client.RunId, amount, token),
    ///     kind: amount =&gt; amount == 0 ? "read" : "increment");
    /// </code>
    /// </example>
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
        kind ??= InferKind<TInput>(nameof(kind));
        return Create(context => new CustomRun<TInput, TOutput>(
            context, next, invoke, kind, lastReads: [],
            (history, limits, token) => Linearizability.Check(history, model, limits, context.HideSecrets, token)));
    }

    /// <summary>Performs operations of your choice, and passes their history to your checker.</summary>
    /// <typeparam name="TInput">The type of an operation's input.</typeparam>
    /// <typeparam name="TOutput">The type of an operation's output.</typeparam>
    /// <param name="next">Returns the next input of a client.</param>
    /// <param name="invoke">Sends the input to the servers.</param>
    /// <param name="check">
    /// Judges the history, also that of a run which ended before its last reads. If it throws, the run is inconclusive.
    /// </param>
    /// <param name="kind">
    /// Returns the kind of an input, such as <c>read</c>. Each kind must succeed for the run to pass. It can be left out where the input is
    /// an enum, a <see cref="RegisterCommand"/>, or an abstract type with a derived one for each kind.
    /// </param>
    /// <param name="lastReads">The inputs that every client sends after the faults, until they succeed. Default: none.</param>
    /// <exception cref="ArgumentException">The kind is missing.</exception>
    /// <remarks>
    /// The checker also runs when a run ends early, so return <c>CheckResult.Unknown</c> if the reads that it needs are missing.
    /// </remarks>
    /// <example>
    /// <code>
    /// var tickets = Workload.Custom&lt;string, long&gt;(
    ///     next: client =&gt; "draw",
    ///     invoke: (client, input, token) =&gt; IncrementAsync(client.RunId, 1, token),
    ///     kind: input =&gt; input,
    ///     check: history =&gt;
    ///     {
    ///         var drawn = Enumerable.Range(0, history.Count).Where(index =&gt; history[index].Outcome == OperationOutcome.Succeeded);
    ///         var twice = drawn.GroupBy(index =&gt; history[index].Output).FirstOrDefault(same =&gt; same.Count() &gt; 1);
    ///         return twice is null
    ///             ? CheckResult.Valid("All tickets are unique.")
    ///             : CheckResult.Violated($"Ticket {twice.Key} was drawn twice.", history, [.. twice]);
    ///     });
    /// </code>
    /// </example>
    public static Workload Custom<TInput, TOutput>(
        Func<ChaosClient, TInput> next,
        Func<ChaosClient, TInput, CancellationToken, Task<TOutput>> invoke,
        Func<History<TInput, TOutput>, CheckResult> check,
        Func<TInput, string>? kind = null,
        IReadOnlyList<TInput>? lastReads = null)
    {
        ArgumentNullException.ThrowIfNull(next);
        ArgumentNullException.ThrowIfNull(invoke);
        ArgumentNullException.ThrowIfNull(check);
        kind ??= InferKind<TInput>(nameof(kind));
        List<TInput> reads = [.. lastReads ?? []];
        return Create(context => new CustomRun<TInput, TOutput>(
            context, next, invoke, kind, reads, (history, limits, token) => CustomCheck.Run(check, history, limits, token)));
    }

    /// <summary>Returns this workload with one more checker. The run passes only if all checkers find the history valid.</summary>
    /// <typeparam name="TInput">The input of this workload's operations.</typeparam>
    /// <typeparam name="TOutput">Their output.</typeparam>
    /// <param name="check">
    /// Judges the history, also that of a run which ended before its last reads. If it throws, the run is inconclusive.
    /// </param>
    /// <exception cref="InvalidOperationException">The operations have other types; the message names them.</exception>
    public Workload WithCheck<TInput, TOutput>(Func<History<TInput, TOutput>, CheckResult> check)
    {
        ArgumentNullException.ThrowIfNull(check);
        HistoryTypes.Require<TInput, TOutput>(_historyType);
        return new(_historyType, _begin) { AddedChecks = [.. AddedChecks, Check] };

        CheckResult Check(object history, CheckLimits limits, CancellationToken token) =>
            CustomCheck.Run(check, (History<TInput, TOutput>)history, limits, token);
    }

    internal WorkloadRun Begin(WorkloadContext context) => _begin(context);

    private static Workload Create<TInput, TOutput>(Func<WorkloadContext, WorkloadRun<TInput, TOutput>> begin) =>
        new(typeof(History<TInput, TOutput>), begin);

    private static Func<TInput, string> InferKind<TInput>(string parameter)
    {
        if (typeof(TInput) is { IsEnum: false, IsAbstract: false } type && type != typeof(RegisterCommand))
        {
            throw new ArgumentException(
                $"The type {type.Name} does not tell reads from writes, so a run could pass without a read. Pass {parameter}.", parameter);
        }

        return static input => input switch
        {
            Enum value => value.ToString(),
            RegisterCommand command => RegisterRun.GetKind(command),
            _ => input?.GetType().Name ?? "null",
        };
    }
}
