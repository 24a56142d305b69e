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

    private readonly TopologyLinks _links;
    private readonly RecordingSettings _settings;
    private readonly WatchedAction _action = new();
    private readonly CallSiteTracker _senders;
    private readonly RecordingObserver _observer;
    private readonly LateRequests _lateRequests;
    private readonly PooledConnections _pools;
    private Lazy<Leaks>? _leaks;
    private Task<Leaks>? _lateSearch;

    public ActionRecorder(TopologyLinks links, RecordingScope scope, RecordingSettings settings)
    {
        _links = links;
        _settings = settings;
        var options = settings.Options;
        Kept = new KeptRequests(options.MaxCount, MaxMebibytes, "Record a shorter action, or raise RecordingOptions.MaxCount.");
        _senders = new CallSiteTracker(findsLines: true, _action);
        _observer = new RecordingObserver(scope, _senders, Kept)
        {
            Holds = options.DetectPipelining ? new PipelineHolds(links) : null,
            CountsPipelined = settings.IsDetailed,
        };
        _lateRequests = new LateRequests(links, scope, _observer, settings);
        _pools = new PooledConnections(scope);
        _senders.Listen(scope.Targets);
    }

    public KeptRequests Kept { get; }

    /// <param name="action">The action, which runs in the caller's synchronization context.</param>
    /// <param name="hosts">The applications in the test process that use the servers.</param>
    public async Task RunAsync(Func<Task> action, IReadOnlyList<ApplicationHost> hosts)
    {
        var separatesWorkers = hosts.Count > 0 && !_settings.Options.IncludeBackgroundWork;
        try
        {
            await PrepareAsync(separatesWorkers ? hosts : []).ConfigureAwait(true);
            _pools.Start();
            _links.Invoke(() => _observer.IsRecording = true);
            await _action.RunAsync(action).ConfigureAwait(false);
            _observer.Omissions.WereRequestsStillComing = !await _lateRequests.WaitAsync().ConfigureAwait(false);
            _links.Invoke(() => _observer.IsRecording = false);
            if (separatesWorkers)
            {
                await WaitForTransactionOriginsAsync().ConfigureAwait(false);
            }

            await FindLeaksAsync(hasApplication: hosts.Count > 0).ConfigureAwait(false);
        }
        finally
        {
            await _links.RemoveObserverAsync(_observer).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the requests without the background work.</summary>
    public RequestRecording ToRecording(SecretMask secrets, FunctionCatalog functions)
    {
        var context = new RecordingContext
        {
            Settings = _settings,
            Omissions = _observer.Omissions,
            Functions = functions,
            Leaks = _leaks,
        };
        return RecordingReader.ReadLater(ListAttributedRequests(), Kept, secrets, context);
    }

    /// <summary>Stops listening, as soon as the search for leaks has ended.</summary>
    public void Dispose()
    {
        if (_lateSearch is { IsCompleted: false } search)
        {
            search.ConfigureAwait(false).GetAwaiter().OnCompleted(_pools.Dispose);
        }
        else
        {
            _pools.Dispose();
        }

        _senders.Dispose();
    }

    private static async Task WaitWhileAsync(Func<bool> isWaiting)
    {
        var deadline = Deadline.After(_workerTimeout, TimeProvider.System);
        while (isWaiting() && !deadline.HasPassed)
        {
            await Task.Delay(_workerInterval, TimeProvider.System).ConfigureAwait(false);
        }
    }

    private List<KeptRequest> ListAttributedRequests()
    {
        var origins = _links.Invoke(_observer.FindTransactionOrigins) ?? _observer.FindTransactionOrigins();
        return Kept.ToList().ConvertAll(request => request with { Sender = request.Sender with { Origin = GetOrigin(request) } });

        WorkOrigin GetOrigin(KeptRequest request)
        {
            if (_settings.Options.IncludeBackgroundWork || _senders.HasMissedCommand)
            {
                return WorkOrigin.Unknown;
            }

            return request is { Sender.Origin: WorkOrigin.Unknown, Observed.Transaction: { } transaction }
                ? origins.GetValueOrDefault(transaction)
                : request.Sender.Origin;
        }
    }

    private async Task PrepareAsync(IReadOnlyList<ApplicationHost> hosts)
    {
        ApplicationThreads.Leave();
        await _links.AddObserverAsync(_observer).ConfigureAwait(false);
        await _lateRequests.WaitAsync().ConfigureAwait(false);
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

    /// <summary>A web application disposes the services of a request after its response, and only that may end a transaction.</summary>
    private async Task FindLeaksAsync(bool hasApplication)
    {
        var requests = ListAttributedRequests().FindAll(request => request.Sender.Origin != WorkOrigin.Background);
        var observed = requests.ConvertAll(request => request.Observed);
        var leaks = ReadLeaks(observed, maxConnectionCount: long.MaxValue);
        if (!leaks.IsEmpty)
        {
            await ClientThreads.WaitUntilIdleAsync(_workerTimeout).ConfigureAwait(false);
            leaks = ReadLeaks(observed, leaks.ConnectionCount);
        }

        if (!leaks.IsEmpty && (hasApplication || ListConnections().Exists(connection => !connection.Target.IsForTests)))
        {
            var search = WaitForReleaseAsync(observed, leaks);
            if (!_settings.IsDetailed && AreTransactionsOfTest(requests, leaks))
            {
                _lateSearch = search;
                _leaks = new Lazy<Leaks>(() => CompleteSearch(search, observed, leaks));
                return;
            }

            leaks = await search.ConfigureAwait(false);
        }

        _leaks = new Lazy<Leaks>(leaks);
    }

    private async Task<Leaks> WaitForReleaseAsync(List<ObservedRequest> requests, Leaks leaks)
    {
        await WaitWhileAsync(() =>
        {
            leaks = ReadLeaks(requests, leaks.ConnectionCount);
            return !leaks.IsEmpty;
        }).ConfigureAwait(false);
        return leaks;
    }

    /// <summary>A test inside a transaction of its own is common, and only an assertion needs to know whether that ends soon.</summary>
    private static bool AreTransactionsOfTest(List<KeptRequest> requests, Leaks leaks)
    {
        var transactions = requests.Where(request => leaks.Requests.Contains(request.Observed))
            .GroupBy(request => request.Observed.Transaction).ToList();
        return leaks.ConnectionCount <= transactions.Count
            && leaks.Requests.All(request => request is { NamedTransaction: null, Transaction: not null })
            && transactions.TrueForAll(group => group.Any(request => request.IsTraced)
                && group.All(request => request.Sender.HttpRequest is null or 0));
    }

    /// <summary>What has ended before the assertion still counts as left open, because the test itself may have ended it.</summary>
    private Leaks CompleteSearch(Task<Leaks> search, List<ObservedRequest> requests, Leaks atEnd)
    {
        var open = _links.Invoke(() => OpenTransactions.Find(requests, []));
        return search.IsCompleted || open?.SetEquals(atEnd.Requests) is not true ? atEnd : search.GetAwaiter().GetResult();
    }

    private Leaks ReadLeaks(List<ObservedRequest> requests, long maxConnectionCount)
    {
        var open = _links.Invoke(() => OpenTransactions.Find(requests, _observer.NearbyTransactionRequests)) ?? [];

        // The counters do not say who holds a connection.
        return new Leaks(open, _observer.HasSeenWorker ? 0 : Math.Min(maxConnectionCount, _pools.CountAdded()));
    }

    private List<ConnectionTap> ListConnections() => _links.Invoke(() => _links.Taps.FindAll(_observer.Covers)) ?? [];
}
