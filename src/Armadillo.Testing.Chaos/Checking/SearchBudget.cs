using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>What one search may use.</summary>
/// <param name="deadline">When the whole check ends.</param>
/// <param name="maxBytes">Its memory.</param>
/// <param name="maxSteps">
/// Its calls of the model and comparisons of nodes. Unlike time, that gives the same result on every machine.
/// </param>
/// <param name="cancellationToken">Cancels the check.</param>
internal sealed class SearchBudget(Deadline deadline, long maxBytes, long maxSteps, CancellationToken cancellationToken)
{
    /// <summary>Reading the clock takes longer than a step of a simple model.</summary>
    private const int CallsPerClockReading = 16;

    private int _callCount;
    private bool _hasTimedOut;

    public long MaxSteps { get; set; } = maxSteps;

    /// <summary>The bytes that the search holds.</summary>
    public long Bytes { get; set; }

    public long Steps { get; set; }

    /// <exception cref="OperationCanceledException">The check was cancelled.</exception>
    public bool IsExhausted()
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_callCount++ % CallsPerClockReading == 0)
        {
            _hasTimedOut = deadline.HasPassed;
        }

        return Bytes > maxBytes || Steps > MaxSteps || _hasTimedOut;
    }

    /// <summary>Counts memory in a list or table, which may have twice the capacity, and holds its old array while it grows.</summary>
    public void AddGrowing(long bytes) => Bytes += 3 * bytes;
}
