using System.ComponentModel;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The requests that an application in the test process is handling, and that may write when their test has ended.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunningRequests
{
    private readonly Lock _lock = new();
    private readonly HashSet<Request> _running = [];

    internal RunningRequests()
    {
    }

    /// <summary>Runs the handler of a request.</summary>
    /// <param name="handleAsync">The handler.</param>
    /// <param name="isStream">Returns whether the request has become a stream, which a client may keep for several tests.</param>
    /// <param name="abort">Cancels the request. Neither this nor <paramref name="isStream"/> is called after the handler has ended.</param>
    public async Task RunAsync(Func<Task> handleAsync, Func<bool> isStream, Action abort)
    {
        ArgumentNullException.ThrowIfNull(handleAsync);
        var request = new Request(isStream, abort, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            _running.Add(request);
        }

        try
        {
            await handleAsync().ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove(request);
            }

            request.End.SetResult();
        }
    }

    /// <summary>Waits for the requests, aborts those that have not ended in time, and waits once more.</summary>
    /// <returns>Whether a request was aborted.</returns>
    internal async Task<bool> EndAsync(TimeSpan timeout)
    {
        List<Request> requests;
        lock (_lock)
        {
            requests = [.. _running.Where(request => !request.IsStream())];
        }

        var end = Task.WhenAll(requests.Select(request => request.End.Task));
        await end.WaitAsync(timeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            // A request that ignores the abort must not delay later tests too.
            requests = [.. requests.Where(request => _running.Remove(request) && !request.IsStream())];
            requests.ForEach(request => request.Abort());
        }

        end = Task.WhenAll(requests.Select(request => request.End.Task));
        await end.WaitAsync(timeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return requests.Count > 0;
    }

    private sealed record Request(Func<bool> IsStream, Action Abort, TaskCompletionSource End);
}
