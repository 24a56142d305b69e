using System.Collections.Immutable;

namespace Armadillo.Testing.Chaos.Tests.Checking;

/// <summary>Compares the checker with a search that tries every order, on random histories of which about half are wrong.</summary>
[Slow]
public sealed class BruteForceTests
{
    private static readonly Model<ImmutableList<int>, int, int> _queue = Model.Create(
        ImmutableList<int>.Empty,
        (ImmutableList<int> items, int item) =>
            item > 0 ? (items.Add(item), 0) : items is [] ? (items, -1) : (items.RemoveAt(0), items[0]));

    [Fact]
    public void Registers_get_the_same_verdict() => Compare(
        Model.Register,
        ImmutableDictionary<string, string?>.Empty,
        (values, command) =>
        {
            var value = values.GetValueOrDefault(command.Key);
            return command.Action == RegisterAction.Read ? (values, RegisterResult.Found(value))
                : command.Action == RegisterAction.CompareAndSet && value != command.Expected ? (values, RegisterResult.Mismatch)
                : (values.SetItem(command.Key, command.Value), RegisterResult.Applied);
        },
        random => (random.Next(8) == 0 ? "y" : "x", random.Next(3)) switch
        {
            (var key, 0) => RegisterCommand.Read(key),
            (var key, 1) => RegisterCommand.Write(key, CreateValue(random)),
            var (key, _) => RegisterCommand.CompareAndSet(key, CreateValue(random), CreateValue(random)),
        },
        (command, random) => command.Action == RegisterAction.Read ? RegisterResult.Found(CreateValue(random))
            : new(null, command.Action == RegisterAction.Write || random.Next(2) == 0),
        count: Matrix.Choose(usual: 500, inMatrix: 6000));

    [Fact]
    public void Registers_with_unique_values_get_the_same_verdict()
    {
        var (count, owner) = (0, (Random?)null);
        Compare(
            Model.Register,
            null,
            Model.Register.Step,
            random =>
            {
                (count, owner) = (owner == random ? count : 0, random);
                return random.Next(3) switch
                {
                    0 => RegisterCommand.Read("x"),
                    1 => RegisterCommand.Write("x", $"{++count}"),
                    _ => RegisterCommand.CompareAndSet("x", ChooseRecent(random), $"{++count}"),
                };
            },
            (command, random) => command.Action == RegisterAction.Read ? RegisterResult.Found(ChooseRecent(random))
                : new(null, command.Action == RegisterAction.Write || random.Next(2) == 0),
            count: Matrix.Choose(usual: 2000, inMatrix: 20_000));

        string? ChooseRecent(Random random) => count + random.Next(-2, 2) is > 0 and var value ? $"{value}" : null;
    }

    [Fact]
    public void Queues_get_the_same_verdict() => Compare(
        _queue with { IsReadOnly = (_, output) => output == -1 },
        _queue.Initial,
        _queue.Step,
        random => random.Next(2) * random.Next(1, 4),
        (item, random) => item > 0 ? 0 : random.Next(-1, 4),
        count: 2000);

    private static string? CreateValue(Random random) => random.Next(5) is > 0 and var value ? $"{value}" : null;

    private static void Compare<TModelState, TState, TInput, TOutput>(
        Model<TModelState, TInput, TOutput> model,
        TState initial,
        Func<TState, TInput, (TState State, TOutput Output)> step,
        Func<Random, TInput> createInput,
        Func<TInput, Random, TOutput> createOutput,
        int count)
    {
        var (violations, proofs) = (0, 0);
        for (var seed = 0; seed < count; seed++)
        {
            var history = Generate(new Random(seed));

            var result = Linearizability.Check(history, model);

            var expected = HasOrder(initial, [.. history]) ? Verdict.Valid : Verdict.Violated;
            Assert.True(expected == result.Verdict, $"Seed {seed} is {expected}, not {result.Verdict}:\n{string.Join('\n', history)}");
            violations += expected == Verdict.Violated ? 1 : 0;
            if (result.Summary.EndsWith("prove it:", StringComparison.Ordinal))
            {
                var weakened = history.Select((operation, index) =>
                    result.Evidence.Contains(index) || operation.Outcome == OperationOutcome.Failed
                        ? operation
                        : operation with { Outcome = OperationOutcome.Unknown });
                Assert.False(HasOrder(initial, [.. weakened]), $"The evidence of seed {seed} proves nothing: {result}");
                proofs++;
            }
        }

        Assert.InRange(violations, count / 5, count * 4 / 5);
        Assert.Equal(violations, proofs);

        // Applies the operations in some order, widens them in time, and then falsifies some outputs and outcomes.
        List<Operation<TInput, TOutput>> Generate(Random random)
        {
            var (history, state) = (new List<Operation<TInput, TOutput>>(), initial);
            for (int index = 0, length = random.Next(3, 8); index < length; index++)
            {
                var input = createInput(random);
                var (next, output) = step(state, input);
                var outcome = random.Next(8) switch
                {
                    0 => OperationOutcome.Failed,
                    < 3 => OperationOutcome.Unknown,
                    _ => OperationOutcome.Succeeded,
                };
                state = outcome == OperationOutcome.Succeeded || random.Next(2) == 0 ? next : state;
                output = outcome != OperationOutcome.Succeeded ? default! : random.Next(2) == 0 ? createOutput(input, random) : output;
                var (before, after) = (random.Next(random.Next(4) == 0 ? 20 : 6), random.Next(random.Next(4) == 0 ? 20 : 6));
                history.Add(new(index, input, output, outcome, new((3 * index) - before), new((3 * index) + after)));
            }

            return [.. history.OrderBy(_ => random.Next())];
        }

        // The definition: any operation may be next that no other one has to precede.
        bool HasOrder(TState state, ImmutableList<Operation<TInput, TOutput>> rest) =>
            rest.TrueForAll(operation => operation.Outcome != OperationOutcome.Succeeded) || rest.Exists(next =>
                next.Outcome != OperationOutcome.Failed
                && !rest.Exists(other => other.Outcome == OperationOutcome.Succeeded && other.End < next.Start)
                && step(state, next.Input) is var (after, output)
                && (next.Outcome == OperationOutcome.Unknown || Equals(output, next.Output))
                && HasOrder(after, rest.Remove(next)));
    }
}
