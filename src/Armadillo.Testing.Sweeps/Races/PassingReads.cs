using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// The reads that are no steps. Work that a queue in memory starts comes at a moment that no request announces, so each step of such an
/// action needs a timer. Most of its requests only read data that nobody writes, and their order cannot matter.
/// </summary>
internal sealed class PassingReads
{
    /// <summary>Fewer reads cost little time as steps.</summary>
    private const int MinReadsPerAction = 16;

    private readonly RaceConflicts? _conflicts;
    private readonly HashSet<DataUse> _reads = [];
    private readonly HashSet<string> _lateWriters = [];

    /// <summary>Lets nothing pass.</summary>
    public PassingReads()
    {
    }

    /// <param name="requests">What each action has sent when it ran undisturbed.</param>
    /// <param name="knowledge">What is known about the actions and the jobs.</param>
    /// <param name="conflicts">Tells which requests can conflict.</param>
    public PassingReads(IReadOnlyList<(char Action, WireRequest Request)> requests, RaceKnowledge knowledge, RaceConflicts conflicts)
    {
        _conflicts = conflicts;
        var uses = requests.Select(known => known.Request).Concat(knowledge.Housekeeping.Requests).Select(conflicts.Resolve).ToHashSet();
        var reads = requests.Where(known => IsPlainRead(known.Request) && !knowledge.Housekeeping.Resembles(known.Request))
            .Where(known => !uses.Any(use => RaceConflicts.MayConflict(conflicts.Resolve(known.Request), use))).ToList();
        if (knowledge.Actions.Any(action => HasQueueInMemory(action) && CountReadsPerRun(action) >= MinReadsPerAction))
        {
            _reads.UnionWith(reads.Select(known => conflicts.Resolve(known.Request)));
        }

        bool HasQueueInMemory(ActionProfile action) =>
            action.HasLateWork && !requests.Any(known => known.Action == action.Letter && !known.Request.HasResponse);

        int CountReadsPerRun(ActionProfile action) =>
            reads.Count(known => known.Action == action.Letter) / Math.Max(1, action.UndisturbedRunCount);
    }

    public bool IsEmpty => _reads.Count == 0;

    /// <summary>The requests that no undisturbed run has sent, and that may change what the reads see.</summary>
    public IReadOnlySet<string> LateWriters => _lateWriters;

    public bool Contains(WireRequest request) => !IsEmpty && IsPlainRead(request) && _reads.Contains(_conflicts!.Resolve(request));

    /// <summary>Notes a request that is a step.</summary>
    public void CheckAgainst(WireRequest request)
    {
        if (_reads.Any(read => RaceConflicts.MayConflict(read, _conflicts!.Resolve(request))))
        {
            _lateWriters.Add(request.Pattern.Name);
        }
    }

    private static bool IsPlainRead(WireRequest request) => request is { Kind: RequestKind.Read, IsOutgoing: false, MayWait: false };
}
