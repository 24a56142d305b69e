using System.Diagnostics;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.CallSites;

/// <summary>For whom some code works.</summary>
internal enum WorkOrigin
{
    /// <summary>The driver does not show its caller, or the execution context of the caller does not decide it.</summary>
    Unknown,

    /// <summary>The watched action, or an HTTP request that an application has received meanwhile.</summary>
    Watched,

    /// <summary>Work of an application that no HTTP request has started.</summary>
    Background,

    /// <summary>Code that has lost the execution context of its caller, who may be the action. Only a strict action reports it.</summary>
    Detached,
}

/// <summary>Tells the work of one action from the background work of applications, by the execution context.</summary>
internal sealed class WatchedAction
{
    /// <summary>Finding a line takes longer than most commands do.</summary>
    private const int MaxLocatedCommands = 200;

    /// <summary>Has the application whose context the action has inherited, as from a host that the test has built.</summary>
    private readonly AsyncLocal<StrongBox<ApplicationHost?>?> _context = new();
    private readonly long _startTimestamp = Stopwatch.GetTimestamp();
    private long _firstRequest = long.MaxValue;
    private int _locatedCount;

    /// <summary>Whether code counts as background work unless it is known to serve the action. Default: it is unknown.</summary>
    public bool IsStrict { get; init; }

    /// <summary>
    /// Whether the code of a generic host that is built later has an unknown origin. The code that builds such a host has its context from
    /// then on, just as its workers have. Default: it is background work.
    /// </summary>
    public bool MayBuildHosts { get; init; }

    /// <summary>For a strict action, returns whether the calling code belongs to some test or fixture. Default: it does.</summary>
    public Func<bool> IsInTest { get; init; } = static () => true;

    /// <summary>For whom the calling code works.</summary>
    public WorkOrigin CurrentOrigin
    {
        get
        {
            var request = ApplicationThreads.CurrentRequest;
            if (MayBuildHosts && request == 0 && IsNewGenericHost(ApplicationThreads.Current!))
            {
                return WorkOrigin.Unknown;
            }

            if (IsStrict && request == 0 && _context.Value?.Value != ApplicationThreads.Current)
            {
                // The workers of an application that the action has started inherit its context.
                return WorkOrigin.Background;
            }

            if (_context.Value is not null || request >= Volatile.Read(ref _firstRequest))
            {
                return WorkOrigin.Watched;
            }

            if (IsStrict && request is null && !IsInTest())
            {
                return WorkOrigin.Detached;
            }

            // An earlier request may serve the action, as a WebSocket or a streamed response does.
            return request == 0 || IsStrict ? WorkOrigin.Background : WorkOrigin.Unknown;
        }
    }

    /// <summary>Whether the line of the calling code is worth finding.</summary>
    public bool WantsLine => Volatile.Read(ref _locatedCount) < MaxLocatedCommands && CurrentOrigin == WorkOrigin.Watched;

    public void CountLine() => Interlocked.Increment(ref _locatedCount);

    /// <summary>Makes the caller, and all work that it starts, the action.</summary>
    public void Enter()
    {
        Volatile.Write(ref _firstRequest, ApplicationThreads.NextRequest);
        _context.Value = new StrongBox<ApplicationHost?>(ApplicationThreads.Current);
    }

    public async Task RunAsync(Func<Task> action)
    {
        Enter();
        await action().ConfigureAwait(false);
    }

    private bool IsNewGenericHost(ApplicationHost host) => host.BuildTimestamp > _startTimestamp && !host.IsUnderTestServer;
}
