namespace Armadillo.Testing.Idle;

/// <summary>Decides from the samples of one wait whether the system is idle. It reads no clock.</summary>
/// <param name="rules">The rules of the wait.</param>
internal sealed class ActivityHistory(IdleRules rules)
{
    private const int MaxReportedMoves = 8;

    private readonly Dictionary<string, Dictionary<string, string>> _lastValues = [];
    private readonly HashSet<(string Name, string Value)> _seenValues = [];
    private readonly Dictionary<string, Move> _moves = [];
    private readonly Dictionary<string, Repetition> _repetitions = [];
    private readonly HashSet<string> _newHeartbeats = [];
    private readonly DataGrowth _growth = new(rules.LongestBeatInterval);
    private TimeSpan _lastProgress;
    private TimeSpan _lastMove;

    /// <summary>When the last source had its first sample. Nothing is known about the time before, however long that read took.</summary>
    private TimeSpan _watchedSince;
    private int _quietRounds;
    private bool _hasRoundMoved;

    /// <summary>How long the applications have waited for a CPU. That time does not count against a start.</summary>
    private TimeSpan _cpuWait;
    private TimeSpan _cpuWaitOfRound;

    /// <summary>The heartbeats that this wait has recognized.</summary>
    public IReadOnlyCollection<string> NewHeartbeats => _newHeartbeats;

    /// <summary>Adds the sample of one source.</summary>
    /// <param name="source">The name of the source.</param>
    /// <param name="sample">The sample.</param>
    /// <param name="now">The time since the wait began.</param>
    public void Add(string source, ActivitySample sample, TimeSpan now)
    {
        if (rules.IsStartup && sample.CpuWait > _cpuWaitOfRound)
        {
            _cpuWaitOfRound = sample.CpuWait;
        }

        _growth.Add(source, sample, now);
        foreach (var pending in sample.Pending)
        {
            RecordProgress(new Move($"{source}: {pending}", now));
        }

        var previous = _lastValues.GetValueOrDefault(source);
        var current = _lastValues[source] = [];
        if (previous is null)
        {
            _watchedSince = now;
        }

        foreach (var mark in sample.Marks)
        {
            if (mark.Kind == ActivityMarkKind.Computing)
            {
                RecordRepetition(new Move(mark.Name, now) { IsComputing = true }, mark.Kind);
                continue;
            }

            if (mark.Kind is ActivityMarkKind.Recurring or ActivityMarkKind.Traffic)
            {
                var isTraffic = mark.Kind == ActivityMarkKind.Traffic;
                RecordRepetition(new Move($"{source}: {mark.Name}", now) { Exclusion = mark.Exclusion, IsTraffic = isTraffic }, mark.Kind);
                continue;
            }

            var move = new Move($"{source}: {mark.Name} changed", now);
            current[move.Name] = mark.Value;
            var isNewValue = mark.Kind == ActivityMarkKind.Progress && _seenValues.Add((move.Name, mark.Value));
            if (previous is null || previous.GetValueOrDefault(move.Name) == mark.Value)
            {
                continue;
            }

            // A value that returns is no progress: a poller takes a lock and releases it.
            if (isNewValue)
            {
                RecordProgress(move);
            }
            else
            {
                RecordRepetition(move, mark.Kind);
            }
        }

        foreach (var name in previous?.Keys.Except(current.Keys) ?? [])
        {
            RecordRepetition(new Move(name, now), ActivityMarkKind.Writes);
        }
    }

    /// <summary>Ends a round in which every source was read.</summary>
    /// <param name="roundStart">When the first source of this round was read. Nothing is known about the time after that.</param>
    public IdleVerdict EndRound(TimeSpan roundStart)
    {
        var hasMoved = _hasRoundMoved;
        if (_cpuWait < IdleRules.MaxCpuWait)
        {
            _cpuWait += _cpuWaitOfRound;
        }

        (_hasRoundMoved, _cpuWaitOfRound) = (false, TimeSpan.Zero);
        if (hasMoved)
        {
            // Only activity makes a wait fail, so a quiet period that has begun in time may always end.
            _quietRounds = 0;
            if (rules.IsStartup && ListGrowth().Count > 0)
            {
                return rules.IsTooLateForSeed(_lastMove - _cpuWait) ? IdleVerdict.StillGrowing : IdleVerdict.Undecided;
            }

            return rules.IsTooLate(_lastMove - _cpuWait) ? IdleVerdict.TimedOut : IdleVerdict.Undecided;
        }

        _quietRounds++;
        var quietSince = _lastMove > _watchedSince ? _lastMove : _watchedSince;
        var isIdle = _quietRounds >= rules.MinQuietRounds && roundStart - quietSince >= rules.QuietPeriod;
        return isIdle ? IdleVerdict.Idle : IdleVerdict.Undecided;
    }

    /// <summary>Returns what has moved most recently, with one move for each table, collection or key.</summary>
    public List<Move> ListRecentMoves() =>
    [
        .. _moves.Values.Where(move => _lastMove - move.Time <= rules.QuietPeriod)
            .OrderByDescending(move => move.Time).DistinctBy(move => move.Exclusion ?? move.Name).Take(MaxReportedMoves),
    ];

    /// <summary>Returns what was still growing when the last thing moved.</summary>
    public List<Move> ListGrowth() => [.. _growth.ListAt(_lastMove).Take(MaxReportedMoves)];

    private void RecordProgress(Move move)
    {
        _lastProgress = move.Time - _cpuWait;
        RecordMove(move);
    }

    private void RecordRepetition(Move move, ActivityMarkKind kind)
    {
        if (rules.Heartbeats.Contains(move.Name) || _newHeartbeats.Contains(move.Name))
        {
            return;
        }

        var now = move.Time - _cpuWait;
        var repetition = new Repetition(Since: now, Last: now, Count: 1);
        if (_repetitions.TryGetValue(move.Name, out var earlier) && now - earlier.Last <= rules.LongestBeatInterval)
        {
            repetition = new Repetition(earlier.Since, now, earlier.Count + 1);
        }

        _repetitions[move.Name] = repetition;
        if (rules.GetPatience(kind) is { } patience
            && repetition.Count >= IdleRules.MinBeats && now - repetition.Since >= patience && now - _lastProgress >= patience)
        {
            _newHeartbeats.Add(move.Name);
            return;
        }

        RecordMove(move);
    }

    private void RecordMove(Move move)
    {
        _moves[move.Name] = move;
        _lastMove = move.Time;
        _hasRoundMoved = true;
    }

    private sealed record Repetition(TimeSpan Since, TimeSpan Last, int Count);
}

internal enum IdleVerdict
{
    Undecided,
    Idle,
    TimedOut,

    /// <summary>A start has written ever more data for as long as a seed may take.</summary>
    StillGrowing,
}

/// <summary>Something that has kept a system from being idle.</summary>
/// <param name="Name">Describes and identifies it.</param>
/// <param name="Time">When it was last seen.</param>
internal sealed record Move(string Name, TimeSpan Time)
{
    /// <summary>The entry of <c>ExcludeFromReset</c> that would hide it; null when it is not known.</summary>
    public string? Exclusion { get; init; }

    public bool IsComputing { get; init; }

    /// <summary>Whether it is a request to a server without a kit.</summary>
    public bool IsTraffic { get; init; }
}
