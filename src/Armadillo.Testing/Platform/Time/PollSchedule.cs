namespace Armadillo.Testing.Time;

/// <summary>Pauses between two polls: 25 ms at first, growing by half up to 500 ms.</summary>
internal struct PollSchedule
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(25);
    internal static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private TimeSpan _last;

    public TimeSpan Next() => Next(LongestPause);

    /// <param name="longest">Another limit for the growth.</param>
    public TimeSpan Next(TimeSpan longest)
    {
        _last = _last == TimeSpan.Zero ? FirstPause : _last * 1.5;
        return _last = _last > longest ? longest : _last;
    }
}
