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
    private object? _group;
    private long _entryCount;
    private long _waitTimestamp;

    /// <summary>The group of all that share.</summary>
    public static object Sharers { get; } = new();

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

            Enter(group: null);
            return true;
        }
    }

    /// <summary>Lets others that share join the caller, who is inside alone.</summary>
    public void Share()
    {
        lock (_lock)
        {
            _group = Sharers;
            AdmitWaiters();
        }
    }

    /// <summary>Waits until the caller is inside. The caller then calls <see cref="Leave"/>.</summary>
    /// <param name="isShared">Whether others that share may be inside at the same time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task EnterAsync(bool isShared, CancellationToken cancellationToken) =>
        EnterWithGroupAsync(isShared ? Sharers : null, cancellationToken);

    /// <summary>Waits until the caller is inside, alone or with others of its group.</summary>
    public async Task EnterWithGroupAsync(object? group, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Waiter waiter;
        lock (_lock)
        {
            if (_waiters.Count == 0 && CanEnter(group))
            {
                Enter(group);
                return;
            }

            if (_waiters.Count == 0)
            {
                _waitTimestamp = Stopwatch.GetTimestamp();
            }

            waiter = new Waiter(group);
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

    private bool CanEnter(object? group) => _holderCount == 0 || (group is not null && group == _group);

    private void Enter(object? group)
    {
        _holderCount++;
        _entryCount++;
        _group = group;
    }

    private void AdmitWaiters()
    {
        while (_waiters.First is { } first && CanEnter(first.Value.Group))
        {
            _waiters.RemoveFirst();
            Enter(first.Value.Group);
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

    private sealed class Waiter(object? group)
    {
        public object? Group { get; } = group;

        public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
