namespace Armadillo.Testing.Chaos.Checking;

/// <summary>Decides whether the operations of one key are linearizable.</summary>
internal static class KeyCheck
{
    private const int ShortcutBytesPerOperation = 256;

    /// <param name="model">The model, with both of its comparers.</param>
    /// <param name="operations">The operations.</param>
    /// <param name="budget">Ends the search.</param>
    /// <returns>The verdict, and how far the search got if that has found a violation.</returns>
    public static (Verdict Verdict, DeadEnd<TOutput>? DeadEnd) Run<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model, Operation<TInput, TOutput>[] operations, SearchBudget budget)
    {
        if (model.Shortcuts is { } shortcuts)
        {
            budget.Bytes = (long)operations.Length * ShortcutBytesPerOperation;
            if (!budget.IsExhausted() && shortcuts.Decide(model.Initial, operations) is not Verdict.Unknown and var decided)
            {
                return (decided, null);
            }

            budget.Bytes = 0;
        }

        var hasUnknown = Array.Exists(operations, operation => operation.Outcome == OperationOutcome.Unknown);
        operations = hasUnknown && model.Simplify is { } simplify ? simplify(operations) : operations;
        if (OperationOrder.Create(operations, model.IsReadOnly, budget) is not { } order)
        {
            return (Verdict.Unknown, null);
        }

        // What fails even with repeated operations has failed. Where repeating makes ever new states, only the exact search ends.
        var bytes = budget.Bytes;
        if (hasUnknown && model.HasFewStates && Search(repeatsUnknown: true) is { Verdict: not Verdict.Valid } quick)
        {
            return quick;
        }

        budget.Bytes = bytes;
        return Search(repeatsUnknown: false);

        (Verdict Verdict, DeadEnd<TOutput>? DeadEnd) Search(bool repeatsUnknown)
        {
            var states = new StateTable<TState, TInput, TOutput>(model, operations, budget);
            var search = new OrderSearch(order, states.Step, repeatsUnknown, budget);
            var verdict = search.Run();
            return (verdict, verdict == Verdict.Violated ? Describe(search.GetLongestOrder(), order, states) : null);
        }
    }

    private static DeadEnd<TOutput> Describe<TState, TInput, TOutput>(
        List<SearchNode> path, OperationOrder order, StateTable<TState, TInput, TOutput> states)
    {
        var culprit = order.Succeeded[path[^1].Position];

        // The operation that made the last state in which the output was possible, the one that ended it, and one that had to come first.
        int[] suspects = path.FindLastIndex(node => states.Step(node.State, culprit) >= 0) is >= 0 and var last
            ? [path[last].Last, path[last + 1].Last, order.Succeeded[path[last].Position]]
            : [path[^1].Last];
        return new(
            culprit, [.. suspects.Distinct().Where(index => index >= 0 && index != culprit)], states.GetOutput(path[^1].State, culprit));
    }
}

/// <summary>Where the search has failed.</summary>
/// <param name="Culprit">The first operation, by its end, whose output no order explains.</param>
/// <param name="Suspects">The operations that it seems to contradict.</param>
/// <param name="PossibleOutput">An output that it could have had.</param>
internal sealed record DeadEnd<TOutput>(int Culprit, IReadOnlyList<int> Suspects, TOutput PossibleOutput);
