using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Finds out whether the actions of a sweep's first undisturbed runs are over when they return. It is for a system that sends nothing
/// while it is idle, so that every request belongs to some action.
/// </summary>
/// <remarks>
/// Late work sends its requests between two actions, or during a later one. The first shows in the count of the traffic, and the second
/// as a difference between two runs of one order. Runs that repeat what an earlier check has watched can share one quiet period at their
/// end. They are discarded on either sign, as when only every third call leaves work behind.
/// </remarks>
/// <param name="sharesQuietPeriod">Whether the runs do so. Otherwise each waits as usual, and the check only watches.</param>
internal sealed class SilenceCheck(bool sharesQuietPeriod)
{
    /// <summary>The requests of the first run of each order, and of each beginning of one.</summary>
    private readonly Dictionary<(string Order, bool MovesSequences), List<RequestPattern>> _firstRequests = [];
    private string _order = "";
    private long _explainedTraffic;
    private bool _isBroken;

    /// <summary>Whether the first undisturbed runs are still going on.</summary>
    public bool IsRunning { get; private set; } = true;

    /// <summary>Whether a wait for an idle system is left to the end of those runs.</summary>
    public bool PostponesWaits => sharesQuietPeriod && IsRunning;

    /// <summary>Whether they have ended without any sign of late work.</summary>
    public bool HasHeld => !IsRunning && !_isBroken;

    /// <summary>Forgets the traffic so far, because the system has been idle since.</summary>
    public void BeginAfter(long trafficCount) => _explainedTraffic = trafficCount;

    /// <summary>Notes something that the actions may have left behind, or that could hide such work.</summary>
    public void Break() => _isBroken |= IsRunning;

    /// <exception cref="SweepException">The runs so far have not waited, and should have.</exception>
    public void OnReset()
    {
        _order = "";
        ThrowIfWaitsWereNeeded();
    }

    /// <summary>Takes the count of the traffic while no action is running.</summary>
    public void ExpectNoTraffic(long trafficCount)
    {
        if (trafficCount != _explainedTraffic)
        {
            Break();
        }
    }

    /// <param name="action">The letter of the action.</param>
    /// <param name="trafficCount">The count of the traffic when it has returned.</param>
    /// <param name="requests">The requests since the reset.</param>
    /// <param name="movesSequences">Whether the run has other keys than the test had, and may therefore take another way.</param>
    public void OnReturned(char action, long trafficCount, List<LoggedRequest> requests, bool movesSequences)
    {
        _order += action;
        _explainedTraffic = trafficCount;
        var patterns = requests.ConvertAll(logged => logged.Request.Pattern);
        _firstRequests.TryAdd((_order, movesSequences), patterns);
        var isLikeFirstRun = patterns.SequenceEqual(_firstRequests[(_order, movesSequences)]);
        var areAllAnswered = requests.TrueForAll(logged => logged is { Request.HasResponse: true, Fate: RequestFate.Completed });
        if (!isLikeFirstRun || !areAllAnswered)
        {
            Break();
        }
    }

    /// <summary>Ends the check. Runs that share a quiet period must have had it.</summary>
    /// <exception cref="SweepException">They have not waited, and should have.</exception>
    public void End(long trafficCount)
    {
        ExpectNoTraffic(trafficCount);
        ThrowIfWaitsWereNeeded();
        IsRunning = false;
    }

    private void ThrowIfWaitsWereNeeded()
    {
        if (PostponesWaits && _isBroken)
        {
            throw new SweepException("The undisturbed runs cannot share a quiet period, because an action may leave work behind.", []);
        }
    }
}
