using Armadillo.Testing.Chaos.Models;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>Finds the evidence for a violation that a model's shortcut has found, by asking it about parts of the history.</summary>
/// <param name="model">The model.</param>
/// <param name="shortcuts">Its shortcuts.</param>
/// <param name="operations">The operations of one key.</param>
/// <param name="deadline">After this, the evidence is no longer made smaller.</param>
internal sealed class ShortcutEvidence<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    ModelShortcuts<TState, TInput, TOutput> shortcuts,
    Operation<TInput, TOutput>[] operations,
    Deadline deadline)
{
    private const int MaxOutputs = 256;

    public Explanation<TOutput> Find()
    {
        int[] byEnd =
        [
            .. Enumerable.Range(0, operations.Length).Where(index => operations[index].Outcome == OperationOutcome.Succeeded)
                .OrderBy(index => operations[index].End),
        ];
        var (low, high) = (0, byEnd.Length - 1);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (IsProof(byEnd[..(middle + 1)]))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        var culprit = byEnd[high];
        var proof = Shrink(byEnd[..high], culprit);
        return new([.. proof, culprit], IsProof: true, FindValidOutputs(byEnd[..(high + 1)], culprit).Take(1).ToList());
    }

    /// <summary>Leaves out reads first, because the write that was missed says more than a read that saw it.</summary>
    private IReadOnlyList<int> Shrink(int[] earlier, int culprit)
    {
        if (IsProof([culprit]))
        {
            return [];
        }

        int[] writes = Array.FindAll(earlier, index => !IsRead(index));
        var reduction = new Reduction<int>(IsProof([.. writes, culprit]) ? writes : [.. earlier.Where(IsRead), .. writes]);
        while (!deadline.HasPassed && reduction.Candidate is { } candidate)
        {
            reduction.Report(IsProof([.. candidate, culprit]));
        }

        return reduction.Smallest;

        bool IsRead(int index) => model.IsReadOnly?.Invoke(operations[index].Input, operations[index].Output) == true;
    }

    private IEnumerable<TOutput> FindValidOutputs(int[] certain, int culprit)
    {
        var weakened = Weaken(certain);
        var begun = Array.FindAll(weakened, operation => operation.Start <= operations[culprit].End);
        foreach (var output in shortcuts.ListOutputs(model.Initial, operations[culprit].Input, begun).Take(MaxOutputs))
        {
            weakened[culprit] = operations[culprit] with { Output = output };
            if (shortcuts.Decide(model.Initial, weakened) == Verdict.Valid)
            {
                yield return output;
            }
        }
    }

    private bool IsProof(int[] certain) => shortcuts.Decide(model.Initial, Weaken(certain)) == Verdict.Violated;

    private Operation<TInput, TOutput>[] Weaken(int[] certain)
    {
        var weakened = Array.ConvertAll(operations, operation => operation with { Outcome = OperationOutcome.Unknown, Output = default! });
        foreach (var index in certain)
        {
            weakened[index] = operations[index];
        }

        return weakened;
    }
}
