using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.CallSites;

/// <summary>For whom some code works.</summary>
internal enum WorkOrigin
{
    /// <summary>The driver does not show its caller, or the caller has no execution context to go by.</summary>
    Unknown,

    /// <summary>The watched action, or an HTTP request that an application has received meanwhile.</summary>
    Watched,

    /// <summary>A worker of an application, or an earlier HTTP request.</summary>
    Background,
}

/// <summary>Tells the work of one action from the background work of applications, by the execution context.</summary>
internal sealed class WatchedAction
{
    /// <summary>Finding a line takes longer than most commands do.</summary>
    private const int MaxLocatedCommands = 200;

    private readonly AsyncLocal<bool> _isCurrent = new();
    private long _firstRequest = long.MaxValue;
    private int _locatedCount;

    /// <summary>For whom the calling code works.</summary>
    public WorkOrigin CurrentOrigin
    {
        get
        {
            var request = ApplicationThreads.CurrentRequest;
            if (_isCurrent.Value || request >= Volatile.Read(ref _firstRequest))
            {
                return WorkOrigin.Watched;
            }

            return request is null ? WorkOrigin.Unknown : WorkOrigin.Background;
        }
    }

    /// <summary>Whether the line of the calling code is worth finding.</summary>
    public bool WantsLine => Volatile.Read(ref _locatedCount) < MaxLocatedCommands && CurrentOrigin == WorkOrigin.Watched;

    public void CountLine() => Interlocked.Increment(ref _locatedCount);

    public async Task RunAsync(Func<Task> action)
    {
        Volatile.Write(ref _firstRequest, ApplicationThreads.NextRequest);
        _isCurrent.Value = true;
        await action().ConfigureAwait(false);
    }
}
