using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A point at some requests to a server. The loop of the links acts for it, and the test controls it.</summary>
internal sealed class RequestFailurePoint(Requests requests, Fail fail, RequestScope scope)
    : ActiveFailurePoint(requests.ToString(), fail, scope.Servers[0]), IHeldFailurePoint
{
    private static readonly TimeSpan _predicateTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly List<Task> _crashes = [];

    /// <summary>The process of each server to which the point applies. A server that had none gets its next one.</summary>
    private readonly Dictionary<IRequestTarget, object?> _runs = [];

    private readonly TaskCompletionSource<Exception> _problem = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PredicateThread _predicateThread = new();
    private volatile KeptRequests _hits = CreateHitList();
    private volatile PointSelection _selection = new(requests, fail);
    private volatile bool _isOn;
    private volatile bool _hasHitOutsideOfWorkers;
    private volatile bool _hasAwaitedHit;
    private volatile PointCallers? _callers;

    public RequestScope Scope => scope;

    public bool IsOn => _isOn;

    /// <summary>The test that has set it; null for other code.</summary>
    public object? Test { get; set; }

    /// <summary>Whether a fixture or a set-up has set it for each of its tests.</summary>
    public bool IsHeld { get; set; }

    /// <summary>Whether it applies only to what the code that has set it sends.</summary>
    public bool IsForOneAction { get; init; }

    /// <summary>Whether it only collects its <see cref="Candidates"/> for the library.</summary>
    public bool IsListener { get; private init; }

    /// <summary>Null if it makes no difference who sends a request.</summary>
    public PointCallers? Callers => _callers;

    /// <summary>Null unless a request of an unknown caller could take the place of the test's.</summary>
    public PointCandidates? Candidates { get; private set; }

    /// <summary>Whether the test has waited for a hit, as it does for one by a worker.</summary>
    public bool WasAwaited => _hasAwaitedHit;

    /// <summary>Whether it has had hits, and all are known to be background work of applications.</summary>
    public bool WasHitOnlyByWorkers => Counter.Hits > 0 && !_hasHitOutsideOfWorkers;

    public HeldRequests Waiting { get; } = new(scope.Servers[0].RequestPoints.Links!);

    /// <summary>Starts anew for each test that a held point is turned on for.</summary>
    public HitCounter Counter { get; private set; } = new(fail);

    public ArrivedRequests Arrivals { get; private set; } = new();

    /// <summary>Why the point could not do what it was set for; null when nothing has gone wrong.</summary>
    public Exception? Problem => _problem.Task.IsCompleted ? _problem.Task.Result : null;

    /// <summary>
    /// Whether it was holding a request of another instance when it was stopped. That instance would go on with the work.
    /// </summary>
    public bool HasInterruptedInstance { get; private set; }

    private protected override int? FinalHits => Problem is null ? Counter.Hits : null;

    private protected override int KnownHits => Counter.Hits;

    private protected override string Location => scope.ToString();

    private RequestFailurePoints Registry => scope.Servers[0].RequestPoints;

    private TopologyLinks Links => Registry.Links!;

    /// <summary>Returns a point with the same selection that never acts. It is on, and the caller must stop and forget it.</summary>
    public RequestFailurePoint Listen()
    {
        var listener = new RequestFailurePoint(requests, Fail.AfterSkipping(int.MaxValue), scope) { IsListener = true, Test = this };
        Registry.Add(listener);
        listener.TurnOn();
        return listener;
    }

    public void TurnOn()
    {
        var isForTest = !Fail.IncludesBackgroundWork;
        var needsCallers = IsForOneAction || (isForTest && !IsListener && (Fail.IsCounted || Test is not null));
        _callers?.Dispose();
        var hasWorkersToSpare = Fail.IsCounted && !IsForOneAction && Registry.FindHosts().Any();
        _callers = needsCallers ? new PointCallers(scope.Links, IsForOneAction, Fail.IsCounted) { IsLearning = hasWorkersToSpare } : null;
        lock (_lock)
        {
            Candidates = isForTest && (Fail.IsCounted || IsForOneAction) ? new PointCandidates(scope.Servers[0].Secrets) : null;
            (_hasHitOutsideOfWorkers, _hasAwaitedHit) = (false, false);
            (Counter, Arrivals, HasInterruptedInstance) = (new HitCounter(Fail), new ArrivedRequests(), false);
            _hits = CreateHitList();
            _selection = new PointSelection(requests, Fail);
            foreach (var server in scope.Servers)
            {
                _runs[server] = server.CurrentRun;
            }

            _isOn = true;
        }

        Registry.Publish();
        Note($"set: {Fail}");
    }

    /// <summary>Waits until the point knows the requests of workers. Until then, it acts only on those of the test.</summary>
    public Task LearnCallersAsync() =>
        Callers is { IsLearning: true } callers ? callers.LearnAsync(Links, [.. Registry.FindHosts()]) : Task.CompletedTask;

    /// <summary>
    /// Turns the point off, and breaks the connections of the requests that it holds, so that they never reach the server.
    /// </summary>
    public Task StopAsync()
    {
        return TurnOffAsync(Break);

        void Break(WireExchange exchange)
        {
            HasInterruptedInstance |= !exchange.IsAbandoned && !exchange.Connection.Target.IsForTests;
            exchange.Connection.Break();
        }
    }

    /// <summary>Removes a stopped point from its topology.</summary>
    /// <returns>False when that has been done before.</returns>
    public bool TryForget() => Registry.Remove(this);

    /// <summary>Returns the positions of the statements that it selects in a request.</summary>
    public List<int> Select(WireExchange exchange)
    {
        if (!_isOn || Problem is not null || scope.FindServer(exchange.Connection.Target) is not { } server)
        {
            return [];
        }

        if (exchange.Connection.UnreadableReason is not null)
        {
            Arrivals.AddUnreadable(exchange.Connection);
            return [];
        }

        Callers?.Note(exchange);
        if (scope.Database is not null && exchange.Database != scope.Database)
        {
            Arrivals.HasOtherDatabases |= !exchange.Sent.IsOnlyRecorded;
            return [];
        }

        if (!AppliesToRunOf(server))
        {
            Arrivals.RestartedServer = server.Name;
            return [];
        }

        var selected = requests.RunsUserCode ? SelectGuarded(exchange) : _selection.Select(exchange.Sent);
        Arrivals.AddUnselected(exchange.Sent, selected);
        return selected;
    }

    /// <summary>Notes a statement on which the point can act, and returns whether its mode lets it.</summary>
    public bool TryClaim(WireExchange exchange, int index, HitCounter counter)
    {
        var affectsOutcome = !Fail.IsCounted || counter.IsCounting;
        var isOfTest = Callers?.IsOfTest(exchange) == true;

        // What the test sends after it has seen its hit was not meant for the point.
        if (!(isOfTest && _hasAwaitedHit))
        {
            Candidates?.Add(exchange, index, isSuspect: affectsOutcome && !isOfTest);
        }

        return counter.TryClaim();
    }

    public void CountHit(WireExchange exchange, int index, HitCounter counter)
    {
        GetServer(exchange).Note($"failure point '{Name}' hit by {ArrivedRequests.Describe(exchange.Sent, index)}: {Fail}");
        _hits.AddHit(exchange.Observed!, index);
        _hasHitOutsideOfWorkers |= Callers?.IsOfWorker(exchange) != true;
        counter.Count();
    }

    public void Crash(WireExchange exchange, int index, HitCounter counter)
    {
        var server = GetServer(exchange);
        var request = ArrivedRequests.Describe(exchange.Sent, index);
        server.Note($"failure point '{Name}' hit by {request}: {Fail}");
        _hits.AddHit(exchange.Observed!, index);
        _hasHitOutsideOfWorkers |= Callers?.IsOfWorker(exchange) != true;
        lock (_lock)
        {
            _crashes.Add(Task.Run(CrashAsync, CancellationToken.None));
        }

        async Task CrashAsync()
        {
            try
            {
                await server.CrashWithReportAsync($"killed by the failure point '{Name}' at {request}").ConfigureAwait(false);
                counter.Count();
            }
            catch (Exception e)
            {
                Refuse(exchange, e);
            }

            Links.Post(exchange.Connection.Break);
        }
    }

    /// <summary>Makes the test fail, because the point could not act on a request. It selects nothing from then on.</summary>
    public void Refuse(WireExchange exchange, Exception cause)
    {
        var message = $"The {this} cannot be applied to {exchange.Sent.Name}, because {cause.Message.TrimEnd('.')}.";
        Report(cause is NotSupportedException
            ? new NotSupportedException(HideSecrets(message))
            : new InvalidOperationException(HideSecrets($"The {this} failed at {exchange.Sent.Name}: {cause.GetFirstLine()}"), cause));
    }

    public override async Task<int> CountHitsAsync(CancellationToken cancellationToken = default)
    {
        Task[] crashes;
        lock (_lock)
        {
            crashes = [.. _crashes];
        }

        await Task.WhenAll(crashes).WaitAsync(cancellationToken).ConfigureAwait(false);
        return KnownHits;
    }

    public override RequestRecording GetHitRequests()
    {
        // The loop counts the hit of an error just before it reads the response.
        var hits = _hits;
        return RecordingReader.ReadLater(Links.Invoke(hits.ToList) ?? hits.ToList(), hits, scope.Servers[0].Secrets);
    }

    public override void ReleaseOne()
    {
        var first = Waiting.Take(count: 1).FirstOrDefault()
            ?? throw new InvalidOperationException($"The {this} holds no request. Wait for a hit first.");
        Links.Post(first.EndPause);
    }

    public override void Release() => Waiting.Take(int.MaxValue).ForEach(exchange => Links.Post(exchange.EndPause));

    Task<bool> IHeldFailurePoint.ConfirmAsync(CancellationToken cancellationToken) => Task.FromResult(true);

    Task IHeldFailurePoint.TurnOnAsync(CancellationToken cancellationToken)
    {
        TurnOn();
        return LearnCallersAsync();
    }

    Task IHeldFailurePoint.TurnOffAsync(CancellationToken cancellationToken) => StopAsync();

    internal override Task ClearAsync(CancellationToken cancellationToken)
    {
        if (IsHeld && Registry.Owners!.TryRelease(this))
        {
            TryForget();
        }

        return TurnOffAsync(static exchange => exchange.EndPause());
    }

    internal override string HideSecrets(string text) => scope.Servers[0].Secrets.Apply(text);

    internal override string ExplainMiss()
    {
        var arrivals = Arrivals.Explain(requests, hasSelected: Counter.Passes > 0, scope.Servers[0].AdviceOnBypass);
        return HideSecrets($"{Counter.DescribeDeclined()} {arrivals}".Trim());
    }

    private protected override async Task WaitCoreAsync(int count, CancellationToken cancellationToken)
    {
        var hits = Counter.WaitAsync(count, cancellationToken);
        if (await Task.WhenAny(hits, _problem.Task).ConfigureAwait(false) != hits)
        {
            throw Problem!;
        }

        await hits.ConfigureAwait(false);
        _hasAwaitedHit = true;
    }

    private static KeptRequests CreateHitList() => new(maxCount: 10_000, maxMebibytes: 16, $"Call {nameof(CountHitsAsync)} instead.");

    private async Task TurnOffAsync(Action<WireExchange> endHeld)
    {
        if (Interlocked.Exchange(ref _isOn, false))
        {
            Note("cleared");
            Callers?.Dispose();
        }

        // On the loop, so that a request which it is just deciding about is not left behind.
        Links.Post(() => Waiting.Take(int.MaxValue).ForEach(endHeld));
        Registry.Publish();
        _predicateThread.Stop();
        await CountHitsAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Runs the test's predicate on another thread, so that one which never returns does not stop all links for good.</summary>
    private List<int> SelectGuarded(WireExchange exchange)
    {
        var selection = _predicateThread.RunAsync(() => _selection.Select(exchange.Sent));
        try
        {
            if (selection.Wait(Debugger.IsAttached ? Timeout.InfiniteTimeSpan : _predicateTimeout))
            {
                return selection.Result;
            }

            Report(new TimeoutException(
                HideSecrets($"The predicate of the {this} has not returned within 5 s. It must not block, or use the servers.")));
        }
        catch (AggregateException e)
        {
            Refuse(exchange, e.InnerException!);
        }

        return [];
    }

    private bool AppliesToRunOf(IRequestTarget server)
    {
        lock (_lock)
        {
            return Fail.SurvivesRestarts || (_runs[server] ??= server.CurrentRun) == server.CurrentRun;
        }
    }

    private void Report(Exception problem)
    {
        if (_problem.TrySetResult(problem))
        {
            Target.Note(problem.Message);
        }
    }

    private void Note(string text)
    {
        foreach (var server in IsListener ? [] : scope.Servers)
        {
            server.Note($"failure point '{Name}'{(scope.Database is null ? "" : $" of {scope.Database}")} {text}");
        }
    }

    private IRequestTarget GetServer(WireExchange exchange) => scope.FindServer(exchange.Connection.Target)!;
}
