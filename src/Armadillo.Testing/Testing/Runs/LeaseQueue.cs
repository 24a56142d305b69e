using System.Runtime.CompilerServices;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Knows which tests of a run hold and await which topologies, so that no two of them wait for each other. Tests take the topologies that
/// are known at their start in one order. Those that find a fixture only by using it cannot, so they take <see cref="FirstUse"/> before.
/// </summary>
internal sealed class LeaseQueue
{
    private readonly Lock _lock = new();
    private readonly List<(object Test, AccessLock Access)> _holds = [];
    private readonly List<LockWait> _waits = [];
    private readonly ConditionalWeakTable<object, AccessLock> _turns = [];

    /// <summary>Held by the one test that may take topologies in any order.</summary>
    public AccessLock FirstUse { get; } = new();

    /// <summary>Returns the lock of a server for <see cref="ServerTurns"/>.</summary>
    public AccessLock GetTurn(object handle) => _turns.GetOrAdd(handle, static _ => new AccessLock());

    /// <summary>Enters a lock alone, unless that would be a deadlock. Call <see cref="Forget"/> before leaving it.</summary>
    /// <returns>False when the wait was ended to resolve a deadlock.</returns>
    public async Task<bool> TryEnterAloneAsync(object test, AccessLock access, CancellationToken cancellationToken)
    {
        using var wait = new LockWait(test, access, canYield: true, cancellationToken);
        return await WatchAsync(wait, access.EnterAsync(isShared: false, wait.Token)).ConfigureAwait(false);
    }

    /// <summary>Awaits the entry into a lock, unless that is a deadlock. Call <see cref="Forget"/> before leaving the lock.</summary>
    /// <param name="wait">Who waits for which lock.</param>
    /// <param name="entering">The entry, which observes the token of <paramref name="wait"/>.</param>
    /// <returns>False when the wait was ended to resolve a deadlock.</returns>
    public async Task<bool> WatchAsync(LockWait wait, Task entering)
    {
        try
        {
            if (!entering.IsCompleted)
            {
                Add(wait);
                if (await Task.WhenAny(entering, wait.Ended.Task).ConfigureAwait(false) != entering)
                {
                    await wait.CancelAsync().ConfigureAwait(false);
                }
            }

            await entering.ConfigureAwait(false);
            lock (_lock)
            {
                _waits.Remove(wait);
                _holds.Add((wait.Test, wait.Access));
            }

            return true;
        }
        catch (OperationCanceledException) when (wait.HasYielded)
        {
            return false;
        }
        finally
        {
            lock (_lock)
            {
                _waits.Remove(wait);
            }
        }
    }

    /// <summary>Notes that a lock has been entered without a wait, or passed on.</summary>
    public void Remember(object test, AccessLock access)
    {
        lock (_lock)
        {
            _holds.Add((test, access));
        }
    }

    /// <summary>Notes that a test is about to leave a lock.</summary>
    public void Forget(object test, AccessLock access)
    {
        lock (_lock)
        {
            _holds.Remove((test, access));
        }
    }

    private void Add(LockWait wait)
    {
        lock (_lock)
        {
            _waits.Add(wait);
            while (_waits.Contains(wait) && FindCycle([wait]) is { } cycle)
            {
                var victim = cycle.Find(member => member.CanYield) ?? wait;
                _waits.Remove(victim);
                victim.Ended.SetResult();
            }
        }
    }

    /// <summary>Returns the waits that lead from the first one of a path back to its test; null when none do.</summary>
    private List<LockWait>? FindCycle(List<LockWait> path)
    {
        foreach (var (holder, access) in _holds)
        {
            if (access != path[^1].Access || holder == path[^1].Test)
            {
                continue;
            }

            if (holder == path[0].Test)
            {
                return path;
            }

            foreach (var next in _waits.Where(wait => wait.Test == holder && !path.Contains(wait)))
            {
                if (FindCycle([.. path, next]) is { } cycle)
                {
                    return cycle;
                }
            }
        }

        return null;
    }
}

/// <summary>The wait of a test for a lock.</summary>
/// <param name="test">Identifies the test.</param>
/// <param name="access">The lock.</param>
/// <param name="canYield">Whether the test can do without the lock, or try again, when it takes part in a deadlock.</param>
/// <param name="cancellationToken">Cancels the test.</param>
internal sealed class LockWait(object test, AccessLock access, bool canYield, CancellationToken cancellationToken) : IDisposable
{
    private readonly CancellationTokenSource _cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

    public object Test => test;

    public AccessLock Access => access;

    public bool CanYield => canYield;

    /// <summary>Is cancelled with the test, or to resolve a deadlock.</summary>
    public CancellationToken Token => _cancellation.Token;

    /// <summary>Completes when this wait has been chosen to resolve a deadlock.</summary>
    public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool HasYielded => Ended.Task.IsCompleted && !cancellationToken.IsCancellationRequested;

    public Task CancelAsync() => _cancellation.CancelAsync();

    public void Dispose() => _cancellation.Dispose();
}
