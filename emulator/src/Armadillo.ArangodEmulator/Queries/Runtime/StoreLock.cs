namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>
/// A query's hold on the lock of a single server's store, which makes the query atomic. It belongs to the thread of the query.
/// </summary>
/// <param name="gate">Null on a coordinator, which has no store.</param>
/// <param name="time">The clock.</param>
internal sealed class StoreLock(Lock? gate, TimeProvider time)
{
    private long _enteredAt;

    public bool IsHeld { get; private set; }

    public TimeSpan HeldFor => IsHeld ? time.GetElapsedTime(_enteredAt) : TimeSpan.Zero;

    public void Enter()
    {
        gate?.Enter();
        IsHeld = gate is not null;
        _enteredAt = time.GetTimestamp();
    }

    public void Exit()
    {
        if (IsHeld)
        {
            IsHeld = false;
            gate!.Exit();
        }
    }

    /// <summary>Blocks until the task ends. The lock is free meanwhile, because what the task waits for may need it.</summary>
    public void Wait(Task task)
    {
        var pauses = IsHeld && !task.IsCompleted;
        if (pauses)
        {
            Exit();
        }

        task.GetAwaiter().GetResult();
        if (pauses)
        {
            Enter();
        }
    }

    public T Wait<T>(Task<T> task)
    {
        Wait((Task)task);
        return task.Result;
    }
}
