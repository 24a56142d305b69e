using System.Collections.Concurrent;
using Armadillo.Testing.Chaos.Calls;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>
/// Calls the code of the test for an operation, and classifies its outcome. That code may throw, block or ignore its token.
/// </summary>
/// <param name="timeout">When an operation is given up.</param>
/// <param name="hadNoEffect">Returns whether an exception proves that the operation had no effect.</param>
internal sealed class OperationCaller(TimeSpan timeout, Func<Exception, bool>? hadNoEffect)
{
    /// <summary>The error of an operation that was given up.</summary>
    public const string TimeoutError = "timeout";

    private readonly ConcurrentDictionary<Task, bool> _abandoned = [];
    private Exception? _lateAssertion;

    /// <summary>The time that an ordinary operation gets.</summary>
    public TimeSpan Timeout => timeout;

    /// <summary>The first assertion that has failed in an operation which was given up; null for none.</summary>
    public Exception? LateAssertion => _lateAssertion;

    /// <returns>The index of the operation in the history.</returns>
    /// <exception cref="Exception">An assertion in the operation has failed.</exception>
    public async Task<int> CallAsync<TInput, TOutput>(
        History<TInput, TOutput> history,
        int client,
        TInput input,
        Func<CancellationToken, Task<TOutput>> invokeAsync,
        TimeSpan callTimeout,
        CancellationToken cancellationToken)
    {
        using var limit = Deadline.After(callTimeout, TimeProvider.System).CreateTokenSource(cancellationToken);
        using var cancellation = new CallCancellation();
        var index = history.Begin(client, input);
        var call = Task.Run(() => invokeAsync(cancellation.Token), CancellationToken.None);
        try
        {
            history.Succeed(index, await call.WaitAsync(limit.Token).ConfigureAwait(false));
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            history.Abandon(index, cancellationToken.IsCancellationRequested ? "the run was cancelled" : TimeoutError);
            cancellation.Cancel();
            Watch(call);
        }
        catch (Exception e)
        {
            var error = $"{e.GetType().Name}: {e.Message}";
            if (FailedAssertions.IsIn(e))
            {
                history.Abandon(index, error);
                throw;
            }

            if (!IsTimeout(e) && hadNoEffect?.Invoke(e) == true)
            {
                history.Fail(index, error);
            }
            else
            {
                history.Abandon(index, error);
            }
        }

        return index;
    }

    /// <summary>Gives operations that have ignored their token some time to end, so that they do not disturb what comes next.</summary>
    public async Task WaitForAbandonedAsync() =>
        await Task.WhenAll(_abandoned.Keys).WaitAsync(timeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static bool IsTimeout(Exception? exception) =>
        exception is TimeoutException or OperationCanceledException || (exception is not null && IsTimeout(exception.InnerException));

    private void Watch(Task call)
    {
        var watched = call.ContinueWith(KeepAssertion, TaskScheduler.Default);
        _abandoned[watched] = true;
        _ = watched.ContinueWith(ended => _abandoned.TryRemove(ended, out _), TaskScheduler.Default);
    }

    private void KeepAssertion(Task call)
    {
        if (call.Exception?.InnerException is { } error && FailedAssertions.IsIn(error))
        {
            Interlocked.CompareExchange(ref _lateAssertion, error, null);
        }
    }
}
