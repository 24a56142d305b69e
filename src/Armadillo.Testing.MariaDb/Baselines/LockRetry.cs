using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Repeats what found a lock taken. The reset never waits in the server: a session that does not wait cannot be part of a deadlock, in
/// which the server might choose the application as the victim.
/// </summary>
internal sealed class LockRetry(TimeProvider time)
{
    /// <summary>Makes a session fail instead of waiting. MySQL raises these values to its minimum of one second.</summary>
    public const string NeverWait = "SET lock_wait_timeout = 0, innodb_lock_wait_timeout = 0";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);

    /// <summary>Short, to find the gap between two transactions of a busy application.</summary>
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(1);

    public async Task<T> RunAsync<T>(Func<Task<T>> attemptAsync, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await attemptAsync().ConfigureAwait(false);
            }
            catch (MySqlException e) when (IsConflict(e))
            {
                if (time.GetElapsedTime(start) > _timeout)
                {
                    throw new TimeoutException($"another connection keeps a changed table in use ({e.Message})", e);
                }

                await Task.Delay(_interval, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A duplicate key means that an application wrote a row after it was compared.</summary>
    public static bool IsConflict(MySqlException exception) =>
        exception.ErrorCode is MySqlErrorCode.LockWaitTimeout or MySqlErrorCode.LockDeadlock or MySqlErrorCode.DuplicateKeyEntry;
}
