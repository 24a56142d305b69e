namespace Armadillo.Testing.Sweeps.Races;

/// <summary>What all runs of one race sweep share, and what they have shown about the actions.</summary>
/// <param name="timing">The durations.</param>
/// <param name="housekeeping">What the idle system sends.</param>
/// <param name="actionCount">The number of actions.</param>
internal sealed class RaceKnowledge(SweepTiming timing, Housekeeping housekeeping, int actionCount)
{
    public const char JobLetter = 'J';

    public SweepTiming Timing => timing;

    public Housekeeping Housekeeping => housekeeping;

    public IReadOnlyList<ActionProfile> Actions { get; } =
        [.. Enumerable.Range(0, actionCount).Select(index => new ActionProfile(SweepActions.GetLetter(index)))];

    /// <summary>Stands for all background jobs. Their work goes on after no action has returned, so it counts as parallel.</summary>
    public ActionProfile Jobs { get; } = new(JobLetter) { IsParallel = true };

    /// <summary>The polls that can be scheduled, because they use the data of the actions. The first is the actor J1.</summary>
    public List<WireRequest> Polls { get; } = [];

    /// <summary>The polls that an action sends too. Their jobs are held before a run starts, so that the two are not confused.</summary>
    public HashSet<RequestPattern> SharedPolls { get; } = [];

    public PollLoops Loops { get; } = new();

    /// <summary>The requests that have waited for a lock in any run.</summary>
    public HashSet<RequestPattern> Waiters { get; } = [];

    /// <summary>The servers that have left a turn without a response, so that their traffic cannot be ordered by turns.</summary>
    public HashSet<string> OneWayServers { get; } = [];

    /// <summary>Whether the last run has had a turn on a new connection.</summary>
    public bool HadLogin { get; set; }

    public PassingReads PassingReads { get; set; } = new();

    /// <summary>Returns whether a request can be a step.</summary>
    public static bool IsScheduled(WireRequest request)
    {
        var touchesNothing = request.Footprint is { IsComplete: true, Reads: [], Writes: [] } && !request.HasResponse;
        return request is { Route: not (RequestRoute.Entry or RequestRoute.Internal) } and ({ IsUnreadable: false } or { IsTurn: true })
            && !touchesNothing;
    }

    public static string GetJobName(int index) => $"{JobLetter}{index + 1}";

    /// <summary>Returns what the runs could not put into an order.</summary>
    public IEnumerable<string> ListGaps()
    {
        foreach (var name in PassingReads.LateWriters.Order(StringComparer.Ordinal))
        {
            yield return $"the order of {name} and the reads of its data, because no undisturbed run has sent it";
        }

        foreach (var server in OneWayServers.Order(StringComparer.Ordinal))
        {
            yield return $"the order of the turns to {server}, because it does not respond to each of them";
        }

        foreach (var server in housekeeping.Requests.Where(poll => poll.IsUnreadable).Select(poll => poll.Pattern.Server).Distinct())
        {
            yield return $"races with the background jobs that use {server}; turns with the size of one of their polls were not held";
        }
    }

    /// <summary>Notes what an action has caused when it ran undisturbed.</summary>
    /// <param name="index">The action.</param>
    /// <param name="requests">All requests until the system was idle.</param>
    /// <param name="hasLateWork">Whether some came after the action had returned.</param>
    public void Learn(int index, IReadOnlyList<LoggedRequest> requests, bool hasLateWork)
    {
        var action = Actions[index];
        action.Patterns.UnionWith(requests.Select(logged => logged.Request.Pattern));
        action.UndisturbedRunCount++;
        action.HasLateWork |= hasLateWork;
        action.IsParallel |= hasLateWork || requests.Any(logged => logged.Overlaps);
    }
}

/// <summary>What the runs of a sweep have shown about one action, including the work that it starts.</summary>
internal sealed class ActionProfile(char letter)
{
    public char Letter => letter;

    /// <summary>How long it takes alone.</summary>
    public TimeSpan Duration { get; set; }

    public int UndisturbedRunCount { get; set; }

    /// <summary>Whether it can have several requests under way, by itself or through a consumer.</summary>
    public bool IsParallel { get; set; }

    /// <summary>Whether it causes requests after it has returned.</summary>
    public bool HasLateWork { get; set; }

    /// <summary>Multiplies the time for which its further requests are awaited. It grows when one has come too late.</summary>
    public int Patience { get; set; } = 1;

    public HashSet<RequestPattern> Patterns { get; } = [];

    /// <summary>Which request has followed which. Null stands for the start.</summary>
    public HashSet<(RequestPattern? Previous, RequestPattern Next)> Transitions { get; } = [];

    /// <summary>What has followed each step, so that later runs wait for these events and not for a timer.</summary>
    public Dictionary<StepKey, List<StepSequel>> Sequels { get; } = [];

    /// <summary>How often it sends each request in a serial order. More than that is a retry.</summary>
    public Dictionary<RequestPattern, int> SerialCounts { get; } = [];

    /// <summary>How long it works after each request in a serial order.</summary>
    public Dictionary<ActionPause, TimeSpan> SerialPauses { get; } = [];

    /// <summary>How often it has waited within the application after each request.</summary>
    public Dictionary<ActionPause, int> Stalls { get; } = [];

    /// <summary>The responses after which it only repeats the request, as at a spin lock, perhaps after a sleep.</summary>
    public HashSet<(RequestPattern Pattern, string? Outcome)> Spins { get; } = [];

    public HashSet<string> Servers { get; } = [];
}

/// <summary>The time between a response and the next request of an action, or its end.</summary>
/// <param name="Action">Its letter.</param>
/// <param name="After">The request before; null for the start.</param>
internal sealed record ActionPause(char Action, RequestPattern? After)
{
    /// <summary>The number of that request if it is a turn, because all turns have the same pattern; otherwise 0.</summary>
    public int Turn { get; init; }
}

/// <summary>Identifies a step across runs.</summary>
/// <param name="Pattern">Its request; null for the start.</param>
/// <param name="Number">How often the action has sent that request.</param>
/// <param name="Outcome">The response.</param>
/// <param name="OthersUnderWay">The number of further requests that the action has under way.</param>
internal sealed record StepKey(RequestPattern? Pattern, int Number, string? Outcome, int OthersUnderWay)
{
    /// <summary>The order up to the step, where the actions share workers, so that its sequel depends on all of them.</summary>
    public string? Order { get; init; }
}
