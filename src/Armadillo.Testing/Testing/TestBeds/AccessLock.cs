using System.Diagnostics;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Held by one test that may disturb servers, or by several that do not. First come, first served, so that nobody waits forever.
/// </summary>
internal sealed class AccessLock
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Waiter> _waiters = [];
    private volatile int _holderCount;
    private bool _isShared;
    private long _entryCount;
    private long _waitTimestamp;

    /// <summary>Whether a test is inside.</summary>
    public bool IsHeld => _holderCount > 0;

    /// <summary>Whether at most one test is inside.</summary>
    public bool HasOneHolder => _holderCount <= 1;

    public bool HasWaiters
    {
        get
        {
            lock (_lock)
            {
                return _waiters.Count > 0;
            }
        }
    }

    /// <summary>How often it has been entered.</summary>
    public long EntryCount => Interlocked.Read(ref _entryCount);

    /// <summary>Enters alone, unless that would take a wait.</summary>
    public bool TryEnter()
    {
        lock (_lock)
        {
            if (IsHeld)
            {
                return false;
            }

            Enter(isShared: false);
            return true;
        }
    }

    /// <summary>Lets others that share join the caller, who is inside alone.</summary>
    public void Share()
    {
        lock (_lock)
        {
            _isShared = true;
            AdmitWaiters();
        }
    }

    /// <summary>Waits until the caller is inside. The caller then calls <see cref="Leave"/>.</summary>
    /// <param name="isShared">Whether others that share may be inside at the same time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task EnterAsync(bool isShared, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Waiter waiter;
        lock (_lock)
        {
            if (_waiters.Count == 0 && CanEnter(isShared))
            {
                Enter(isShared);
                return;
            }

            if (_waiters.Count == 0)
            {
                _waitTimestamp = Stopwatch.GetTimestamp();
            }

            waiter = new Waiter(isShared);
            _waiters.AddLast(waiter);
        }

        using var registration = cancellationToken.Register(() => Cancel(waiter, cancellationToken));
        await waiter.Admitted.Task.ConfigureAwait(false);
    }

    /// <returns>For how long anybody has been waiting since the last call.</returns>
    public TimeSpan Leave()
    {
        lock (_lock)
        {
            var waited = _waiters.Count > 0 ? Stopwatch.GetElapsedTime(_waitTimestamp) : TimeSpan.Zero;
            _waitTimestamp = Stopwatch.GetTimestamp();
            _holderCount--;
            AdmitWaiters();
            return waited;
        }
    }

    private bool CanEnter(bool isShared) => _holderCount == 0 || (_isShared && isShared);

    private void Enter(bool isShared)
    {
        _holderCount++;
        _entryCount++;
        _isShared = isShared;
    }

    private void AdmitWaiters()
    {
        while (_waiters.First is { } first && CanEnter(first.Value.IsShared))
        {
            _waiters.RemoveFirst();
            Enter(first.Value.IsShared);
            first.Value.Admitted.SetResult();
        }
    }

    private void Cancel(Waiter waiter, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_waiters.Remove(waiter))
            {
                waiter.Admitted.SetCanceled(cancellationToken);

                // Those behind it may have waited only for it.
                AdmitWaiters();
            }
        }
    }

    private sealed class Waiter(bool isShared)
    {
        public bool IsShared { get; } = isShared;

        public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
