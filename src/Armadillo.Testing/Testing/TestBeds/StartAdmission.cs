using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Lets the topologies of one assembly start in parallel as long as memory is available. When nothing can free memory and no
/// start is in progress, one is admitted anyway.
/// </summary>
internal sealed class StartAdmission(TimeProvider time, Func<long> availableMemory, Func<Task<bool>> tryFreeMemory)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private readonly Lock _lock = new();
    private readonly List<long> _admittedBytes = [];
    private TaskCompletionSource _released = CreateSource();

    /// <summary>Waits until a start may begin. Dispose the result when the start has ended.</summary>
    public async Task<IDisposable> AdmitAsync(long bytes, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryAdmit(bytes, evenWithoutMemory: false, out var released) is { } admission)
            {
                return admission;
            }

            if (!await tryFreeMemory().ConfigureAwait(false))
            {
                if (TryAdmit(bytes, evenWithoutMemory: true, out released) is { } forcedAdmission)
                {
                    return forcedAdmission;
                }

                // Other processes free memory without an event.
                await Task.WhenAny(released, Task.Delay(PollInterval, time, cancellationToken)).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    private Disposal? TryAdmit(long bytes, bool evenWithoutMemory, out Task released)
    {
        lock (_lock)
        {
            released = _released.Task;
            if ((evenWithoutMemory && _admittedBytes.Count == 0) || availableMemory() - _admittedBytes.Sum() >= bytes)
            {
                _admittedBytes.Add(bytes);
                return new Disposal(() => Release(bytes));
            }

            return null;
        }
    }

    private void Release(long bytes)
    {
        lock (_lock)
        {
            _admittedBytes.Remove(bytes);
            _released.SetResult();
            _released = CreateSource();
        }
    }

    private static TaskCompletionSource CreateSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
