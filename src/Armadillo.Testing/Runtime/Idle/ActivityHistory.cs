using System.Collections.Concurrent;

namespace Armadillo.Testing.Idle;

/// <summary>Decides from the samples of one wait whether the system is idle, and tells heartbeats from work.</summary>
/// <param name="quietPeriod">How long nothing may happen.</param>
/// <param name="heartbeats">What earlier waits of the topology have recognized as heartbeats. This wait adds to it.</param>
/// <param name="loadFactor">How many times longer computing takes than on an idle machine.</param>
internal sealed class ActivityHistory(TimeSpan quietPeriod, ConcurrentDictionary<string, bool> heartbeats, double loadFactor)
{
    /// <summary>How long writes must go on without progress until they count as a heartbeat.</summary>
    private static readonly TimeSpan _writesPatience = TimeSpan.FromSeconds(2);

    /// <summary>The same for the use of the CPU. An ORM can take seconds to build its model.</summary>
    private static readonly TimeSpan _computingPatience = TimeSpan.FromSeconds(10);

    /// <summary>A stalled test process takes few samples, and must not mistake its own pause for that of the system.</summary>
    private const int MinQuietRounds = 3;

    private readonly Dictionary<string, Dictionary<string, string>> _lastValues = [];
    private readonly HashSet<(string Name, string Value)> _seenValues = [];

    /// <summary>When each mark or piece of pending work last kept the system from being idle.</summary>
    private readonly Dictionary<string, TimeSpan> _lastMoves = [];
    private readonly Dictionary<string, Repetition> _repetitions = [];
    private TimeSpan _lastProgress;
    private TimeSpan _lastMove;
    private int _quietRounds;
    private bool _hasRoundMoved;

    /// <summary>The heartbeats that this wait has recognized.</summary>
    public List<string> NewHeartbeats { get; } = [];

    /// <summary>Adds the sample of one source.</summary>
    /// <param name="source">The name of the source.</param>
    /// <param name="sample">The sample.</param>
    /// <param name="now">The time since the wait began.</param>
    public void Add(string source, ActivitySample sample, TimeSpan now)
    {
        foreach (var pending in sample.Pending)
        {
            RecordProgress($"{source}: {pending}", now);
        }

        var previous = _lastValues.GetValueOrDefault(source);
        var current = _lastValues[source] = [];
        foreach (var mark in sample.Marks)
        {
            if (mark.Kind == ActivityMarkKind.Computing)
            {
                RecordRepetition(mark.Name, _computingPatience * loadFactor, now);
                continue;
            }

            var name = $"{source}: {mark.Name} changed";
            current[name] = mark.Value;
            var isNewValue = mark.Kind == ActivityMarkKind.Progress && _seenValues.Add((name, mark.Value));
            if (previous is null || previous.GetValueOrDefault(name) == mark.Value)
            {
                continue;
            }

            // A value that returns is no progress: a poller takes a lock and releases it, or connects and disconnects.
            if (isNewValue)
            {
                RecordProgress(name, now);
            }
            else
            {
                RecordRepetition(name, _writesPatience, now);
            }
        }

        foreach (var name in previous?.Keys.Except(current.Keys) ?? [])
        {
            RecordRepetition(name, _writesPatience, now);
        }
    }

    /// <summary>Ends a round in which every source was read, and returns whether the system is idle.</summary>
    /// <param name="roundStart">When the first source of this round was read. Nothing is known about the time after that.</param>
    public bool EndRound(TimeSpan roundStart)
    {
        _quietRounds = _hasRoundMoved ? 0 : _quietRounds + 1;
        _hasRoundMoved = false;
        return _quietRounds >= MinQuietRounds && roundStart - _lastMove >= quietPeriod;
    }

    /// <summary>Returns what has moved most recently.</summary>
    public List<string> ListRecentMoves(int count) =>
    [
        .. _lastMoves.Where(move => _lastMove - move.Value <= quietPeriod)
            .OrderByDescending(move => move.Value).Select(move => move.Key).Take(count),
    ];

    private void RecordProgress(string name, TimeSpan now)
    {
        _lastProgress = now;
        RecordMove(name, now);
    }

    private void RecordRepetition(string name, TimeSpan patience, TimeSpan now)
    {
        if (heartbeats.ContainsKey(name))
        {
            return;
        }

        var since = now;
        if (_repetitions.TryGetValue(name, out var earlier) && now - earlier.Last < _writesPatience)
        {
            since = earlier.Since;
        }

        _repetitions[name] = new Repetition(since, now);
        if (now - since >= patience && now - _lastProgress >= patience)
        {
            heartbeats[name] = true;
            NewHeartbeats.Add(name);
            return;
        }

        RecordMove(name, now);
    }

    private void RecordMove(string name, TimeSpan now)
    {
        _lastMoves[name] = now;
        _lastMove = now;
        _hasRoundMoved = true;
    }

    private sealed record Repetition(TimeSpan Since, TimeSpan Last);
}
