using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>Why the operations of one key are not linearizable.</summary>
/// <param name="Operations">The indexes of the evidence among those operations, with the culprit last.</param>
/// <param name="IsProof">Whether they contradict each other, whatever became of the others that have not failed.</param>
/// <param name="ValidOutputs">An output that the culprit could have had; empty if none is known.</param>
internal sealed record Explanation<TOutput>(IReadOnlyList<int> Operations, bool IsProof, IReadOnlyList<TOutput> ValidOutputs);

/// <summary>Writes the summary of a violation of linearizability, and completes its evidence.</summary>
/// <param name="model">The model, with both of its comparers.</param>
/// <param name="operations">The operations of one key, including those that failed.</param>
/// <param name="indexes">Their indexes in the history.</param>
/// <param name="createBudget">Returns the budget of one more check.</param>
/// <param name="hideSecrets">Is applied to a value before it is cut.</param>
internal sealed class ViolationReport<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    Operation<TInput, TOutput>[] operations,
    int[] indexes,
    Func<SearchBudget> createBudget,
    Func<string, string> hideSecrets)
{
    private const int MaxFailedOperations = 32;

    /// <param name="deadEnd">Where the search has failed; null if the model's shortcut has found the violation.</param>
    /// <param name="deadline">When the search for smaller evidence ends.</param>
    public (string Summary, List<(int Index, Operation<TInput, TOutput> Operation)> Evidence) Write(
        DeadEnd<TOutput>? deadEnd, Deadline deadline)
    {
        int[] possible = [.. Enumerable.Range(0, operations.Length).Where(index => operations[index].Outcome != OperationOutcome.Failed)];
        var explanation = Explain(Array.ConvertAll(possible, index => operations[index]), deadEnd, deadline);
        List<int> evidence = [.. explanation.Operations.Select(index => possible[index])];
        var culprit = evidence[^1];
        var ordered = evidence.Union(FindSources(evidence)).Where(index => index != culprit).OrderBy(index => operations[index].Start);
        var entries = ordered.Append(culprit).Select(index => (indexes[index], operations[index]));
        return (Describe(operations[culprit], explanation), [.. entries]);
    }

    private Explanation<TOutput> Explain(Operation<TInput, TOutput>[] possible, DeadEnd<TOutput>? deadEnd, Deadline deadline)
    {
        if (deadEnd is null)
        {
            return new ShortcutEvidence<TState, TInput, TOutput>(model, model.Shortcuts!, possible, deadline).Find();
        }

        try
        {
            var (evidence, isProof) = new EvidenceSearch<TState, TInput, TOutput>(model, possible, deadEnd, createBudget).Find();
            return new(evidence, isProof, [deadEnd.PossibleOutput]);
        }
        catch (Exception)
        {
            // That search reaches states which the check did not. A model that throws there must not hide the violation.
            return new([.. deadEnd.Suspects, deadEnd.Culprit], IsProof: false, [deadEnd.PossibleOutput]);
        }
    }

    /// <summary>A proof does not need the writes whose values it has seen, but a reader does.</summary>
    private IEnumerable<int> FindSources(List<int> evidence)
    {
        if (model.Shortcuts is not { } shortcuts)
        {
            return FindFailedCause(evidence);
        }

        List<int> sources = [];
        var pending = new Queue<int>(evidence);
        while (pending.TryDequeue(out var reader))
        {
            // Of several writes with the same value, none is known to be the source.
            var writes = Enumerable.Range(0, operations.Length).Where(index => shortcuts.HasSeen(operations[reader], operations[index]));
            if (writes.Take(2).ToList() is [var source] && !sources.Contains(source))
            {
                sources.Add(source);

                // A compare-and-set that was seen has itself seen a value, whatever its client was told.
                if (operations[source].Outcome == OperationOutcome.Unknown)
                {
                    pending.Enqueue(source);
                }
            }
        }

        return sources;
    }

    /// <summary>Returns an operation that is recorded as failed, but would explain the evidence if it had taken effect.</summary>
    private IEnumerable<int> FindFailedCause(List<int> evidence)
    {
        var end = operations[evidence[^1]].End;
        var begun = Enumerable.Range(0, operations.Length).Where(index => operations[index].Start <= end).ToList();
        var failed = begun.Where(index => operations[index].Outcome == OperationOutcome.Failed).TakeLast(MaxFailedOperations).Reverse();
        return failed.Where(Explains).Take(1);

        bool Explains(int candidate)
        {
            var changed = begun.Select(index => index == candidate || IsStillRunning(operations[index])
                ? operations[index] with { Outcome = OperationOutcome.Unknown, Output = default! }
                : operations[index]);
            try
            {
                return KeyCheck.Run(model, [.. changed], createBudget()).Verdict == Verdict.Valid;
            }
            catch (Exception)
            {
                // The model need not accept an input that has failed.
                return false;
            }
        }

        bool IsStillRunning(Operation<TInput, TOutput> operation) => operation.Outcome == OperationOutcome.Succeeded && operation.End > end;
    }

    private string Describe(Operation<TInput, TOutput> culprit, Explanation<TOutput> explanation)
    {
        var summary = $"The history is not linearizable: {Show(OperationSummary.DescribeInput(culprit.Input))} returned "
            + $"{Show(ValueText.Format(culprit.Output))}, which no order of the operations allows";
        if (explanation.ValidOutputs is [var valid])
        {
            summary += $"; {Show(ValueText.Format(valid))} would have been valid. ";
            summary += ValueDifference.Describe(culprit.Output, valid, hideSecrets);
        }
        else
        {
            summary += ". ";
        }

        return summary + (explanation.IsProof ? "These operations prove it:" : "These operations are closest to the contradiction:");
    }

    private string Show(string text) => ValueText.Shorten(hideSecrets(text));
}
