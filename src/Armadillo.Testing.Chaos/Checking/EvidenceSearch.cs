namespace Armadillo.Testing.Chaos.Checking;

/// <summary>
/// Finds the fewest operations that prove a violation: they contradict each other whatever became of the others that have not failed.
/// Leaving these out would prove nothing, because a read contradicts any history that lacks its write. So their outcome is made unknown.
/// </summary>
/// <param name="model">The model, with both of its comparers.</param>
/// <param name="operations">The operations of one key.</param>
/// <param name="deadEnd">Where their check has failed.</param>
/// <param name="createBudget">Returns the budget of one more check.</param>
internal sealed class EvidenceSearch<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model, Operation<TInput, TOutput>[] operations,
    DeadEnd<TOutput> deadEnd, Func<SearchBudget> createBudget)
{
    /// <summary>Each attempt is a check with this many unknown operations.</summary>
    private const int MaxOperations = 5000;

    private const int MaxCandidates = 64;

    /// <summary>A proof that is far harder to check than the first one is not worth the wait, and no easier to read.</summary>
    private const int StepGrowth = 2;

    private const int MinSteps = 5000;

    private readonly int[] _begun =
        [.. Enumerable.Range(0, operations.Length).Where(index => operations[index].Start <= operations[deadEnd.Culprit].End)];

    private long _maxSteps = MinSteps;
    private long _lastSteps;

    /// <returns>The operations by their start, with the culprit last. Without a proof, those that the search suspects.</returns>
    public (IReadOnlyList<int> Operations, bool IsProof) Find()
    {
        var proof = _begun.Length > MaxOperations ? null : FindFirstProof();
        return ([.. (proof is null ? deadEnd.Suspects : Shrink(proof)).OrderBy(index => operations[index].Start), deadEnd.Culprit],
            proof is not null);
    }

    /// <summary>Ruling a candidate out is what takes long, so all of them get a short attempt before any gets a long one.</summary>
    private IReadOnlyList<int>? FindFirstProof()
    {
        var proof = GetCandidates().FirstOrDefault(IsProof);
        if (proof is null)
        {
            _maxSteps = long.MaxValue;
            proof = GetCandidates().FirstOrDefault(IsProof);
        }

        _maxSteps = MinSteps + (StepGrowth * _lastSteps);
        return proof;
    }

    private IEnumerable<IReadOnlyList<int>> GetCandidates()
    {
        yield return [];
        yield return [.. deadEnd.Suspects.Where(HasSucceeded)];

        var since = deadEnd.Suspects.Append(deadEnd.Culprit).Min(index => operations[index].Start);
        var earlier = _begun.Where(index => HasSucceeded(index) && index != deadEnd.Culprit)
            .OrderBy(index => operations[index].End).ToList();
        yield return [.. earlier.Where(index => operations[index].End >= since).Take(MaxCandidates)
            .Union(deadEnd.Suspects.Where(HasSucceeded))];
        yield return [.. earlier.TakeLast(MaxCandidates)];
    }

    /// <summary>Leaves out reads first, because the write that was missed says more than a read that saw it.</summary>
    private IReadOnlyList<int> Shrink(IReadOnlyList<int> proof)
    {
        var reduction = new Reduction<int>(
            [.. proof.OrderBy(index => model.IsReadOnly?.Invoke(operations[index].Input, operations[index].Output) != true)]);
        while (reduction.Candidate is { } candidate)
        {
            reduction.Report(IsProof(candidate));
        }

        return reduction.Smallest;
    }

    private bool HasSucceeded(int index) => operations[index].Outcome == OperationOutcome.Succeeded;

    private bool IsProof(IReadOnlyList<int> kept)
    {
        // What begins after all of them have ended cannot affect them.
        HashSet<int> certain = [.. kept, deadEnd.Culprit];
        var end = certain.Max(index => operations[index].End);
        var weakened = operations.Index().Where(entry => entry.Item.Start <= end).Select(entry =>
            certain.Contains(entry.Index) ? entry.Item : entry.Item with { Outcome = OperationOutcome.Unknown, Output = default! });
        var budget = createBudget();
        budget.MaxSteps = Math.Min(budget.MaxSteps, _maxSteps);
        var verdict = KeyCheck.Run(model, [.. weakened], budget).Verdict;
        _lastSteps = budget.Steps;
        return verdict == Verdict.Violated;
    }
}
