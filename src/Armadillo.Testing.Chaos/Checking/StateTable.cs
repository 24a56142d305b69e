using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>Gives each state of a model a number, so that the search deals with numbers only. The initial state is 0.</summary>
internal sealed class StateTable<TState, TInput, TOutput>
{
    private const int BytesPerState = 48;

    private readonly Model<TState, TInput, TOutput> _model;
    private readonly Operation<TInput, TOutput>[] _operations;
    private readonly SearchBudget _budget;
    private readonly IEqualityComparer<TState> _stateComparer;
    private readonly IEqualityComparer<TOutput> _outputComparer;
    private readonly List<HashedState> _states = [];
    private readonly Dictionary<HashedState, int> _numbers;
    private readonly bool _isImmutable = typeof(TState) == typeof(string) || typeof(TState).IsPrimitive;

    /// <param name="model">The model, with both of its comparers.</param>
    /// <param name="operations">The operations of one key.</param>
    /// <param name="budget">Is charged for steps and states.</param>
    public StateTable(Model<TState, TInput, TOutput> model, Operation<TInput, TOutput>[] operations, SearchBudget budget)
    {
        (_model, _operations, _budget) = (model, operations, budget);
        (_stateComparer, _outputComparer) = (model.StateComparer!, model.OutputComparer!);
        _numbers = new(EqualityComparer<HashedState>.Create(
            (one, other) => _stateComparer.Equals(one.Value, other.Value), static state => state.Hash));
        GetNumber(model.Initial, size: 0);
    }

    /// <summary>
    /// Returns the state after an operation; -1 when the operation has succeeded with an output that is impossible there.
    /// </summary>
    /// <exception cref="InvalidOperationException">The step function has changed the state that it got.</exception>
    public int Step(int state, int operationIndex)
    {
        _budget.Steps++;
        ref readonly var operation = ref _operations[operationIndex];
        var before = _states[state];
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var (after, output) = _model.Step(before.Value, operation.Input);
        var size = GC.GetAllocatedBytesForCurrentThread() - allocated;
        if (!_isImmutable && GetHash(before.Value) != before.Hash)
        {
            throw new InvalidOperationException($"The model has changed its state for {OperationSummary.DescribeInput(operation.Input)}. "
                + "Its step function must return a new state, because the checker returns to earlier ones.");
        }

        return operation.Outcome == OperationOutcome.Succeeded && !_outputComparer.Equals(output, operation.Output) ? -1
            : _stateComparer.Equals(before.Value, after) ? state
            : GetNumber(after, size);
    }

    /// <summary>Returns the output that an operation must have in a state.</summary>
    public TOutput GetOutput(int state, int operationIndex) => _model.Step(_states[state].Value, _operations[operationIndex].Input).Output;

    private int GetHash(TState state) => state is null ? 0 : _stateComparer.GetHashCode(state);

    /// <param name="value">The state.</param>
    /// <param name="size">What the step has allocated, which is an upper limit for what the state holds of its own.</param>
    private int GetNumber(TState value, long size)
    {
        var state = new HashedState(value, GetHash(value));
        if (!_numbers.TryGetValue(state, out var number))
        {
            _numbers.Add(state, number = _states.Count);
            _states.Add(state);
            _budget.AddGrowing(BytesPerState);
            _budget.Bytes += size;
        }

        return number;
    }

    private readonly record struct HashedState(TState Value, int Hash);
}
