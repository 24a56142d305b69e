namespace Armadillo.Testing.Sweeps;

/// <summary>Counts the work that takes the time of sweeps. They take turns, so it needs no lock.</summary>
internal sealed class SweepCost
{
    private bool _isRunCounted;

    /// <summary>The resets after which an action has run.</summary>
    public int RunCount { get; private set; }

    public int ResetCount { get; private set; }

    /// <summary>The waits for an idle system. Each takes at least the quiet period.</summary>
    public int WaitCount { get; private set; }

    public void AddReset()
    {
        ResetCount++;
        _isRunCounted = false;
    }

    public void AddAction()
    {
        if (!_isRunCounted)
        {
            RunCount++;
            _isRunCounted = true;
        }
    }

    public void AddWait() => WaitCount++;
}
