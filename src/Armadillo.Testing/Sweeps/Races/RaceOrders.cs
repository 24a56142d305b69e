using System.Text;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>One step of a try: an action sends a request and gets its response, or goes on after it has waited for the other.</summary>
/// <param name="Action">A or B.</param>
/// <param name="Pattern">The request; null when the action has sent none, and in a plan when it is not known yet.</param>
internal sealed record RaceStep(char Action, RequestPattern? Pattern)
{
    public bool IsRead { get; init; }

    /// <summary>Whether the other action could have taken this step instead, by preempting this one.</summary>
    public bool CanBePreempted { get; init; }

    /// <summary>The number of preemptions up to and including this step.</summary>
    public int Preemptions { get; init; }

    public char Other => Action == 'A' ? 'B' : 'A';

    public static string Format(IEnumerable<RaceStep> steps) => string.Concat(steps.Select(step => step.Action));
}

/// <summary>
/// Hands out the orders of two actions, those with fewer preemptions first, as in Musuvathi and Qadeer, "Iterative Context Bounding for
/// Systematic Testing of Multithreaded Programs" (2007). A plan is the beginning of an order. After it, each action runs as long as it can.
/// </summary>
/// <param name="maxPreemptions">The bound.</param>
/// <param name="hasWritten">Returns whether an action has ever done more than read.</param>
internal sealed class RaceOrders(int maxPreemptions, Func<char, bool> hasWritten)
{
    private readonly PriorityQueue<RacePlan, (int Preemptions, int Sequence)> _plans = new();

    /// <summary>Plans that only move a read past an action that has never written. They return if it does.</summary>
    private readonly List<RacePlan> _deferred = [];

    /// <summary>The fewest preemptions with which an action has been chosen in each state.</summary>
    private readonly Dictionary<string, int> _visited = [];

    private int _sequence;
    private int _duplicateCount;

    /// <summary>The number of plans that were left out, because they differ from another only in the order of reads.</summary>
    public int SkippedCount => _duplicateCount + _deferred.Count;

    /// <summary>Adds the plans that branch off an order that was followed.</summary>
    /// <param name="steps">The order.</param>
    /// <param name="planLength">The length of its plan. Earlier branches belong to other orders.</param>
    public void AddBranches(IReadOnlyList<RaceStep> steps, int planLength)
    {
        var state = new HappensBefore();
        foreach (var (index, step) in steps.Index())
        {
            var key = state.GetKey(step.Action);
            _visited[key] = Math.Min(step.Preemptions, _visited.GetValueOrDefault(key, int.MaxValue));
            if (index >= planLength && step.CanBePreempted && step.Preemptions < maxPreemptions)
            {
                List<RaceStep> branch = [.. steps.Take(index), new RaceStep(step.Other, Pattern: null)];
                Enqueue(new RacePlan(branch, step.Preemptions + 1, state.GetKey(step.Other), PostponesRead: step.IsRead));
            }

            state.Add(step);
        }
    }

    /// <summary>Returns the next plan; null when there is none.</summary>
    public IReadOnlyList<RaceStep>? TakeNext()
    {
        _deferred.FindAll(plan => hasWritten(plan.Steps[^1].Action)).ForEach(Enqueue);
        _deferred.RemoveAll(plan => hasWritten(plan.Steps[^1].Action));
        while (_plans.TryDequeue(out var plan, out _))
        {
            if (_visited.TryGetValue(plan.Key, out var preemptions) && preemptions <= plan.Preemptions)
            {
                _duplicateCount++;
            }
            else if (plan.PostponesRead && !hasWritten(plan.Steps[^1].Action))
            {
                _deferred.Add(plan);
            }
            else
            {
                return plan.Steps;
            }
        }

        return null;
    }

    private void Enqueue(RacePlan plan) => _plans.Enqueue(plan, (plan.Preemptions, _sequence++));

    private sealed record RacePlan(IReadOnlyList<RaceStep> Steps, int Preemptions, string Key, bool PostponesRead);

    /// <summary>Describes the steps so far in a way that is the same for all orders that only swap reads of the two actions.</summary>
    private sealed class HappensBefore
    {
        private readonly StringBuilder[] _texts = [new(), new()];
        private readonly int[] _stepCounts = new int[2];
        private readonly int[] _writeCounts = new int[2];

        public string GetKey(char next) => $"{_texts[0]}|{_texts[1]}|{next}";

        public void Add(RaceStep step)
        {
            var (own, other) = (step.Action - 'A', step.Other - 'A');
            _texts[own].Append(step.IsRead ? 'r' : 'w').Append(step.IsRead ? _writeCounts[other] : _stepCounts[other]);
            _stepCounts[own]++;
            _writeCounts[own] += step.IsRead ? 0 : 1;
        }
    }
}
