using Armadillo.Testing.CallSites;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Recordings;

/// <summary>Runs one action, and records what it sends through the links of a topology.</summary>
internal sealed class ActionRecorder : IDisposable
{
    private const int MaxMebibytes = 256;

    /// <summary>Work that has not shown its origin by then stays in the recording, as that of an unknown caller.</summary>
    private static readonly TimeSpan _workerTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan _workerInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan _lateRequestInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _lateRequestTimeout = TimeSpan.FromSeconds(1);

    private readonly TopologyLinks _links;
    private readonly RecordingOptions _options;
    private readonly WatchedAction _action = new();
    private readonly CallSiteTracker _senders;
    private readonly RecordingObserver _observer;

    public ActionRecorder(TopologyLinks links, RecordingScope scope, RecordingOptions options)
    {
        _links = links;
        _options = options;
        Kept = new KeptRequests(options.MaxCount, MaxMebibytes, "Record a shorter action, or raise RecordingOptions.MaxCount.");
        _senders = new CallSiteTracker(findsLines: true, _action);
        _observer = new RecordingObserver(scope, _senders, Kept);
        _senders.Listen(scope.Targets);
    }

    public KeptRequests Kept { get; }

    /// <param name="action">The action, which runs in the caller's synchronization context.</param>
    /// <param name="hosts">The applications in the test process that use the servers.</param>
    public async Task RunAsync(Func<Task> action, IReadOnlyList<ApplicationHost> hosts)
    {
        var separatesWorkers = hosts.Count > 0 && !_options.IncludeBackgroundWork;
        try
        {
            await PrepareAsync(separatesWorkers ? hosts : []).ConfigureAwait(true);
            _links.Invoke(() => _observer.IsRecording = true);
            await _action.RunAsync(action).ConfigureAwait(false);
            await WaitForLateRequestsAsync().ConfigureAwait(false);
            _links.Invoke(() => _observer.IsRecording = false);
            if (separatesWorkers)
            {
                await WaitForTransactionOriginsAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            await _links.RemoveObserverAsync(_observer).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the requests without the background work.</summary>
    public RequestRecording ToRecording(SecretMask secrets)
    {
        var origins = _observer.FindTransactionOrigins();
        var requests = Kept.ToList().ConvertAll(request => request with { Sender = request.Sender with { Origin = GetOrigin(request) } });
        return RecordingReader.ReadLater(requests, Kept, secrets);

        WorkOrigin GetOrigin(KeptRequest request)
        {
            if (_options.IncludeBackgroundWork || _senders.HasMissedCommand)
            {
                return WorkOrigin.Unknown;
            }

            return request is { Sender.Origin: WorkOrigin.Unknown, Observed.Transaction: { } transaction }
                ? origins.GetValueOrDefault(transaction)
                : request.Sender.Origin;
        }
    }

    public void Dispose() => _senders.Dispose();

    private static async Task WaitWhileAsync(Func<bool> isWaiting)
    {
        var deadline = Deadline.After(_workerTimeout, TimeProvider.System);
        while (isWaiting() && !deadline.HasPassed)
        {
            await Task.Delay(_workerInterval, TimeProvider.System).ConfigureAwait(false);
        }
    }

    private async Task PrepareAsync(IReadOnlyList<ApplicationHost> hosts)
    {
        ApplicationThreads.Leave();
        await _links.AddObserverAsync(_observer).ConfigureAwait(false);
        await WaitForLateRequestsAsync().ConfigureAwait(false);
        if (hosts.Count > 0)
        {
            // A worker may have begun a command before there was a listener. It has sent that command when it has left its thread.
            var working = hosts.ToHashSet();
            await WaitWhileAsync(() =>
            {
                working.RemoveWhere(host => !ApplicationThreads.IsWorking(host));
                return working.Count > 0;
            }).ConfigureAwait(false);
            await WaitForTransactionOriginsAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Waits until each open transaction has ended, or has shown whose it is.</summary>
    private async Task WaitForTransactionOriginsAsync()
    {
        var traced = ListConnections().FindAll(connection => connection.Target is { IsForTests: true, Protocol.Tracing: not null });

        // The begin of a transaction may still be waiting for its response.
        var pending = _links.Invoke(() => traced.ConvertAll(connection => connection.Pending)) ?? [];
        await WaitWhileAsync(() => pending.Exists(exchange => exchange is { IsInServer: true, Request.Kind: RequestKind.Session }))
            .ConfigureAwait(false);

        var open = traced.Select(connection => connection.Observation.Transaction).OfType<ConnectionTransaction>().ToList();
        await WaitWhileAsync(() => open.Count > 0 && _links.Invoke(HasUnknownOrigin)).ConfigureAwait(false);

        bool HasUnknownOrigin() => open.Except(_observer.FindTransactionOrigins().Keys).Any(transaction => !transaction.HasEnded);
    }

    /// <summary>Nothing shows that a client still has requests in its queue, so this waits until none has arrived for a moment.</summary>
    private async Task WaitForLateRequestsAsync()
    {
        if (!ListConnections().Exists(connection => connection.Target.Protocol is { ClientsSendInBackground: true }))
        {
            return;
        }

        var deadline = Deadline.After(_lateRequestTimeout, TimeProvider.System);
        int count;
        do
        {
            count = _links.Invoke(() => _observer.OneWayCount);
            await Task.Delay(_lateRequestInterval, TimeProvider.System).ConfigureAwait(false);
        }
        while (_links.Invoke(() => _observer.OneWayCount) != count && !deadline.HasPassed);
    }

    private List<ConnectionTap> ListConnections() => _links.Invoke(() => _links.Taps.FindAll(_observer.Covers)) ?? [];
}
