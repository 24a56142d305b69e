using System.Globalization;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// Decides by the mode of a point for which callers it acts, and counts them. A caller is claimed first, and counts as a hit when the
/// action has taken place. Safe for use from several threads.
/// </summary>
internal sealed class HitCounter(Fail fail)
{
    private readonly Lock _lock = new();
    private readonly Random? _random = fail.Probability is var (_, seed) ? new Random(seed ?? Random.Shared.Next()) : null;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _declinedCount;
    private int _passCount;
    private int _claimCount;
    private int _hitCount;

    public int Passes => Volatile.Read(ref _passCount);

    public int Claims => Volatile.Read(ref _claimCount);

    public int Hits => Volatile.Read(ref _hitCount);

    /// <summary>Whether the next caller uses up one of the skips, or one of a limited number of hits.</summary>
    public bool IsCounting => Passes < fail.Skips || (fail.Limit != int.MaxValue && Claims < fail.Limit);

    /// <summary>Notes a caller, and returns whether the point acts on it.</summary>
    public bool TryClaim()
    {
        lock (_lock)
        {
            if (++_passCount <= fail.Skips || _claimCount >= fail.Limit || _random?.NextDouble() >= fail.Probability?.Value)
            {
                _declinedCount++;
                return false;
            }

            _claimCount++;
            return true;
        }
    }

    /// <summary>Takes back a claim whose action has not taken place, so that the next caller can have it.</summary>
    public void Withdraw()
    {
        lock (_lock)
        {
            _claimCount--;
        }
    }

    public void Count()
    {
        Interlocked.Increment(ref _hitCount);
        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    public async Task WaitAsync(int count, CancellationToken cancellationToken)
    {
        for (var changed = Volatile.Read(ref _changed); Hits < count; changed = Volatile.Read(ref _changed))
        {
            await changed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Says how many callers the mode has spared; empty for none.</summary>
    public string DescribeDeclined() => Volatile.Read(ref _declinedCount) is > 0 and var count
        ? string.Create(CultureInfo.InvariantCulture, $"Its mode let {count} callers pass.")
        : "";
}
