namespace Armadillo.Testing.Chaos;

/// <summary>
/// The limits at which the linearizability checker gives up. The problem is NP-complete, so some histories exceed any limit.
/// </summary>
public sealed record CheckLimits
{
    /// <summary>The time for the whole history; more than zero. Default: 60 s.</summary>
    public TimeSpan Timeout
    {
        get;
        init => field =
            value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(Timeout), value, "It must be positive.");
    } = TimeSpan.FromSeconds(60);

    /// <summary>Memory of the search including its states, without the history; more than zero. Default: 512 MiB.</summary>
    public long MaxMemoryBytes
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(MaxMemoryBytes), value, "It must be positive.");
    } = 512L << 20;
}
