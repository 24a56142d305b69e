using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Hands out the orders of a race, as in Musuvathi and Qadeer, "Iterative Context Bounding for Systematic Testing of Multithreaded
/// Programs" (2007): those with few preemptions first, and among them those that interrupt an actor at contested data. It leaves out an
/// order that differs from another only in steps that cannot conflict.
/// </summary>
/// <param name="maxPreemptions">The bound.</param>
/// <param name="conflicts">Tells which steps can conflict.</param>
internal sealed class RaceOrders(int maxPreemptions, RaceConflicts conflicts)
{
    /// <summary>The cost of a preemption, in the unit of <see cref="Rank"/>.</summary>
    private const int PreemptionCost = 2;

    private readonly PriorityQueue<Candidate, (int Cost, int Sequence)> _candidates = new();

    /// <summary>Those that only postpone steps with which nothing conflicts so far. They return when a run shows new requests.</summary>
    private readonly List<Candidate> _deferred = [];

    /// <summary>The fewest preemptions with which each actor has been chosen in each state.</summary>
    private readonly Dictionary<(ulong State, string Actor), int> _visited = [];

    /// <summary>What each actor has used in any run. A letter alone also stands for the work that its action starts.</summary>
    private readonly HashSet<(string Actor, DataUse Use)> _known = [];

    private readonly HashSet<(char Action, UInt128 Digest)> _reads = [];
    private readonly Dictionary<RacePlan, int> _costs = new(ReferenceEqualityComparer.Instance);
    private int _sequence;
    private int _duplicateCount;

    /// <summary>The number of orders that were left out, because they only swap steps that cannot conflict.</summary>
    public int SkippedCount => _duplicateCount + _deferred.Count;

    /// <summary>
    /// Whether the limit of <see cref="TakeNext"/> also counts the choices after the end of an actor. The workers of queues add many of
    /// those, and each of their orders is slow.
    /// </summary>
    public bool LimitsAllSwitches { get; set; }

    /// <summary>Whether A and B are the same, so that an order in which B starts before A only swaps their names.</summary>
    public bool SkipsMirrorImages { get; init; }

    /// <summary>Notes a request that an actor can send.</summary>
    public void AddKnown(string actor, WireRequest? request)
    {
        if (request is { Kind: RequestKind.Read })
        {
            _reads.Add((actor[0], request.GetDigest()));
        }

        if (_known.Add((actor, conflicts.Resolve(request))))
        {
            _deferred.ForEach(Enqueue);
            _deferred.Clear();
        }
    }

    /// <summary>Returns whether another actor names the data of a request.</summary>
    public bool IsContested(string actor, WireRequest request)
    {
        var use = conflicts.Resolve(request);
        return _known.Any(known => known.Actor != actor && RaceConflicts.AreContested(use, known.Use));
    }

    /// <summary>Returns whether nothing proves that a request can be swapped with those of all other actors.</summary>
    public bool MayConflict(string actor, WireRequest? request)
    {
        var use = conflicts.Resolve(request);
        return _known.Any(known => known.Actor != actor && RaceConflicts.MayConflict(use, known.Use));
    }

    /// <summary>Adds the plans that branch off an order that was followed.</summary>
    /// <param name="plan">Its plan. Earlier branches belong to other orders.</param>
    /// <param name="order">The steps.</param>
    /// <param name="isFirst">Whether it is the first order, from which the other beginnings branch off.</param>
    public void AddBranches(RacePlan plan, IReadOnlyList<RaceStep> order, bool isFirst)
    {
        foreach (var step in order)
        {
            AddKnown(step.Actor, step.Request?.Request);
        }

        var history = new History();
        foreach (var (index, step) in order.Index())
        {
            if (IsMirrorImage(order, index, step.Actor))
            {
                return;
            }

            var key = (history.State, step.Actor);
            _visited[key] = Math.Min(step.Preemptions, _visited.GetValueOrDefault(key, int.MaxValue));
            var preemptions = step.Preemptions + (step.IsContinuation ? 1 : 0);
            var actors = step.Alternatives.Where(actor => isFirst || plan.CanBranch(order, index, actor))
                .Where(actor => !IsMirrorImage(order, index, actor)).ToList();
            if (preemptions <= maxPreemptions && actors.Count > 0)
            {
                var cost = _costs.GetValueOrDefault(plan) + (step.IsContinuation ? PreemptionCost : 0) + Rank(order, index);
                foreach (var actor in actors)
                {
                    var ownCost = actor[0] == RaceKnowledge.JobLetter ? cost + 1 : cost;
                    Enqueue(new Candidate(plan, order, index, actor, history.State, preemptions, ownCost));
                }
            }

            history.Add(step, conflicts.Resolve(step.Request?.Request));
        }
    }

    /// <summary>Returns the next plan; null when there is none.</summary>
    /// <param name="preemptionLimit">Plans with more preemptions stay for later.</param>
    public RacePlan? TakeNext(int preemptionLimit = int.MaxValue)
    {
        var later = new List<Candidate>();
        RacePlan? plan = null;
        while (plan is null && _candidates.TryDequeue(out var next, out _))
        {
            if (_visited.TryGetValue((next.State, next.Actor), out var preemptions) && preemptions <= next.Preemptions)
            {
                _duplicateCount++;
            }
            else if (!PostponesConflict(next))
            {
                _deferred.Add(next);
            }
            else if ((LimitsAllSwitches ? next.Parent.DepartureCount + 1 : next.Preemptions) > preemptionLimit)
            {
                later.Add(next);
            }
            else
            {
                plan = next.Parent.Branch(next.Order, next.Index, next.Actor);
                _costs[plan] = next.Cost;
            }
        }

        later.ForEach(Enqueue);
        return plan;
    }

    /// <summary>Returns whether giving a step of an order to an actor leads to orders that others stand for.</summary>
    private bool IsMirrorImage(IReadOnlyList<RaceStep> order, int index, string actor) =>
        SkipsMirrorImages && actor[0] == 'B' && !order.Take(index).Any(step => step.Action == 'A');

    private void Enqueue(Candidate candidate) => _candidates.Enqueue(candidate, (candidate.Cost, _sequence++));

    /// <summary>
    /// A preemption before a step that conflicts with nothing equals the one after it. Where the actor was free to choose, that would cost
    /// a preemption more, so all its steps up to the next switch count.
    /// </summary>
    private bool PostponesConflict(Candidate candidate)
    {
        var first = candidate.Order[candidate.Index];
        var postponed = candidate.Order.Skip(candidate.Index).TakeWhile(step => step.Actor == first.Actor);
        return postponed.Take(first.IsContinuation ? 1 : int.MaxValue).Any(step => MayConflict(step.Actor, step.Request?.Request));
    }

    /// <summary>Returns how unlikely a switch before a step is to show a race, from 0 to 3.</summary>
    private int Rank(IReadOnlyList<RaceStep> order, int index)
    {
        var step = order[index];
        if (step.Request is not { } postponed || !IsContested(step.Actor, postponed.Request))
        {
            return 3;
        }

        var before = order.Take(index).Where(earlier => earlier.Actor == step.Actor).Select(earlier => earlier.Request?.Request)
            .LastOrDefault(request => request is not null && IsContested(step.Actor, request));
        if (before is null)
        {
            return 2;
        }

        // The classic: two actions make the very same check, and then act on it.
        var isSharedCheck = before.Kind == RequestKind.Read && order.Select(other => other.Action).Distinct()
            .Any(other => other != step.Action && _reads.Contains((other, before.GetDigest())));
        return isSharedCheck ? 0 : 1;
    }

    private sealed record Candidate(
        RacePlan Parent, IReadOnlyList<RaceStep> Order, int Index, string Actor, ulong State, int Preemptions, int Cost);

    /// <summary>A hash of the steps so far that is the same for all orders that only swap steps that cannot conflict.</summary>
    private sealed class History
    {
        private readonly Dictionary<string, ulong> _hashes = [];
        private readonly Dictionary<(string Actor, DataUse Use), int> _counts = [];

        public ulong State { get; private set; }

        public void Add(RaceStep step, DataUse use)
        {
            var predecessors = _counts.Where(count => count.Key.Actor != step.Actor && RaceConflicts.MayConflict(use, count.Key.Use))
                .GroupBy(count => count.Key.Actor, count => count.Value).Select(counts => $"{counts.Key}:{counts.Sum()}");
            var before = _hashes.GetValueOrDefault(step.Actor);
            var text = $"{before}|{step.Actor}|{step.Pattern}|{string.Join(',', predecessors.Order(StringComparer.Ordinal))}";
            var after = _hashes[step.Actor] = BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
            State ^= before ^ after;
            _counts[(step.Actor, use)] = _counts.GetValueOrDefault((step.Actor, use)) + 1;
        }
    }
}
