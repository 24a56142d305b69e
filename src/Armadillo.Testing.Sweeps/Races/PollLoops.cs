namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Learns which polls are statements of one loop. Each poll counts as a job of its own, but a loop that is held at one never sends the
/// next, and a run that waits for both would spend the whole timeout.
/// </summary>
internal sealed class PollLoops
{
    /// <summary>A busy machine may delay a job once.</summary>
    private const int MinMisses = 2;

    private readonly List<(HashSet<RequestPattern> Polls, bool WereAllHeld)> _waits = [];

    /// <summary>Notes a wait for several polls, of which at least one has come.</summary>
    public void Add(IEnumerable<RequestPattern> polls, bool wereAllHeld) => _waits.Add(([.. polls], wereAllHeld));

    /// <summary>Returns whether these polls have been waited for in vain, and have never been held together.</summary>
    public bool AreOfOneLoop(IReadOnlySet<RequestPattern> polls) =>
        _waits.FindAll(wait => wait.Polls.SetEquals(polls)) is { Count: >= MinMisses } waits && !waits.Exists(wait => wait.WereAllHeld);
}
