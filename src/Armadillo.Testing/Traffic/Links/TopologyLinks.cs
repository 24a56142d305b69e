using System.Collections.Immutable;
using System.Net.Sockets;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Links;

/// <summary>
/// All links of one topology. Listens on the ports at which tests and other instances reach each instance, and forwards connections to
/// it. Who has opened a connection is looked up only when a fault depends on it.
/// </summary>
internal sealed class TopologyLinks(IReadOnlyList<LinkEndpoint> endpoints, TimeProvider time) : IAsyncDisposable
{
    /// <summary>A server that has been silent for so long after a response is not working on further requests.</summary>
    private static readonly TimeSpan _quietTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan _settleInterval = TimeSpan.FromMilliseconds(10);

    private readonly CancellationTokenSource _shutdown = new();
    private readonly LinkTimers _timers = new(time);

    // Only the loop uses these.
    private readonly List<LinkListener> _listeners = [];
    private readonly List<LinkFault> _faults = [];
    private readonly Dictionary<LinkFault, RefusalCounter> _refusalCounters = [];

    /// <summary>With the number of each, because a seed must select the same connections in every run.</summary>
    private readonly Dictionary<LinkConnection, long> _connections = [];

    /// <summary>The connections that wait for <see cref="_lastLookup"/> to begin.</summary>
    private readonly HashSet<LinkConnection> _unidentified = [];

    /// <summary>Who has opened the connections that have closed. The caller is null where nobody has looked it up.</summary>
    private readonly HashSet<LinkRoute> _closedRoutes = [];

    private Task _lastLookup = Task.CompletedTask;
    private long _connectionCount;
    private IWireGate? _gate;
    private IRequestInterceptor? _interceptor;
    private ImmutableArray<IRequestObserver> _observers = [];
    private volatile IReadOnlyList<LinkFault> _publishedFaults = [];
    private volatile LinkLoop? _loop;

    /// <summary>Raised on the loop with the name of a request to a server that the library has not launched.</summary>
    public event Action<LinkTarget, string>? Sent;

    /// <summary>Whether this system shows which process has opened a connection.</summary>
    public static bool CanIdentifyCallers => HostPlatform.IsLinux;

    public CallerLookup Callers { get; } = new(endpoints);

    public Declarations Declarations { get; } = new();

    /// <summary>The fewest pooled connections that were in use before a recording, such as one that listens. Null at first.</summary>
    public LastingPoolUsage? LastingPoolUsage { get; set; }

    /// <summary>Null until it listens.</summary>
    public LinkLoop? Loop => _loop;

    /// <summary>The active faults, oldest first.</summary>
    public IReadOnlyList<LinkFault> Faults => _publishedFaults;

    /// <summary>Whether it has closed.</summary>
    public bool IsClosed => _shutdown.IsCancellationRequested;

    /// <summary>Number of open connections.</summary>
    public int ConnectionCount => _loop?.Invoke(() => _connections.Count) ?? 0;

    /// <summary>The observed connections that are open. Only the loop may use them.</summary>
    public List<ConnectionTap> Taps => [.. _connections.Keys.Select(connection => connection.Tap).OfType<ConnectionTap>()];

    /// <summary>Returns the target that tests reach at a port; null for none.</summary>
    public LinkTarget? FindTargetForTests(int port) => Callers.Endpoints.SelectMany(endpoint => endpoint.Targets)
        .FirstOrDefault(target => target.IsForTests && target.Port == port && !IsClosed);

    /// <summary>Runs a command on the loop, where gates and taps live.</summary>
    /// <returns>Its result; the default when the links have closed.</returns>
    public T? Invoke<T>(Func<T> command) => _loop is { } loop ? loop.Invoke(command) : default;

    /// <summary>Runs a command on the loop later, unless the links have closed. The loop itself may call this.</summary>
    public void Post(Action command) => _loop?.Post(command);

    /// <summary>Runs a command on the loop after some time, unless the result is disposed first.</summary>
    public IDisposable PostAfter(TimeSpan delay, Action command) => _timers.Start(delay, () => Post(command));

    /// <summary>Shows the requests that begin from now on to an interceptor. Call it again when that watches other ports.</summary>
    public void SetInterceptor(IRequestInterceptor interceptor) => _loop?.Invoke(() =>
    {
        _interceptor = interceptor;
        ListConnections().ForEach(connection => connection.SetInterceptor(interceptor));
    });

    /// <summary>Shows the requests that begin from now on to an observer. The task ends when it knows the callers it needs.</summary>
    public Task AddObserverAsync(IRequestObserver observer) =>
        _loop?.Invoke(() => SetObservers(_observers.Add(observer))) ?? Task.CompletedTask;

    /// <summary>Removes an observer, after it has seen the requests that have arrived so far.</summary>
    public Task RemoveObserverAsync(IRequestObserver observer) =>
        _loop?.Invoke(() => SetObservers(_observers.Remove(observer))) ?? Task.CompletedTask;

    /// <summary>Returns whether an observer watches a port.</summary>
    public bool HasObserver(LinkTarget target) => _observers.Any(observer => observer.Watches(target));

    /// <summary>Releases what the gate holds, and forwards every byte at once again.</summary>
    public Task RemoveGateAsync() => _loop?.Invoke(() => SetGate(null)) ?? Task.CompletedTask;

    /// <summary>
    /// Shows the observed connections to a gate, unless another is in place. The task ends when the gate knows the callers it needs.
    /// </summary>
    public async Task<bool> TrySetGateAsync(IWireGate gate)
    {
        var identified = _loop?.Invoke(() => _gate is null ? SetGate(gate) : null);
        await (identified ?? Task.CompletedTask).ConfigureAwait(false);
        return identified is not null;
    }

    /// <summary>Starts to accept connections for all instances.</summary>
    /// <exception cref="PortException">A process outside of this library has taken the port.</exception>
    public void Listen()
    {
        _loop = new LinkLoop(time);
        foreach (var endpoint in Callers.Endpoints)
        {
            Listen(endpoint);
        }
    }

    /// <summary>Adds an instance, which others reach from now on.</summary>
    /// <exception cref="PortException">A process outside of this library has taken the port.</exception>
    public void Add(LinkEndpoint endpoint)
    {
        Callers.Add(endpoint);
        Listen(endpoint);
    }

    /// <summary>Removes an instance; its ports are free again.</summary>
    public void Remove(string server)
    {
        Callers.Remove(server);
        _loop?.Invoke(() =>
        {
            _listeners.FindAll(listener => listener.Target.Server == server).ForEach(listener => listener.Close());
            _listeners.RemoveAll(listener => listener.Target.Server == server);
        });
    }

    /// <summary>Lets the connections of tests be refused while an instance has no process, as they are without a link.</summary>
    /// <exception cref="PortException">A process outside of this library has taken the port meanwhile.</exception>
    public void SetInstanceDown(string server, bool isDown) => _loop?.Invoke(() =>
    {
        foreach (var listener in _listeners.Where(listener => listener.Target.IsForTests && listener.Target.Server == server))
        {
            listener.IsInstanceDown = isDown;
            Update(listener);
        }

        _listeners.FindAll(listener => FindSuccessor(listener)?.Server == server).ForEach(Update);
    });

    /// <summary>Returns whether a connection has ever used the ports at which other instances reach an instance.</summary>
    public bool WasUsedByInstances(string server) => _loop?.Invoke(
        () => _listeners.Exists(listener => listener is { Target.IsForTests: false, WasUsed: true } && listener.Target.Server == server))
        ?? false;

    /// <summary>Returns whether a connection has ever used any link to an instance.</summary>
    public bool WasUsed(string server) =>
        _loop?.Invoke(() => _listeners.Exists(listener => listener.WasUsed && listener.Target.Server == server)) ?? false;

    /// <summary>Returns who has ever connected to whom. The caller is null where it may have been any instance.</summary>
    /// <returns>Null when the links have closed.</returns>
    public HashSet<LinkRoute>? ListUsedRoutes() =>
        _loop?.Invoke(() => _closedRoutes.Concat(_connections.Keys.Select(GetRoute)).ToHashSet());

    /// <summary>Returns the HTTP requests that such a server has got, and has not begun to respond to.</summary>
    public List<string> ListUnansweredRequests(string server) => _loop?.Invoke(() => _connections.Keys
        .Where(connection => connection.Target.Server == server).Select(open => open.UnansweredRequest).OfType<string>().ToList()) ?? [];

    /// <summary>Applies a fault. It affects all data that is sent after the returned task has completed.</summary>
    public Task ApplyAsync(LinkFault fault) => _loop?.Invoke(() =>
    {
        _faults.Add(fault);
        _publishedFaults = [.. _faults];
        if (_listeners.Select(listener => listener.Target).Where(target => ClosesPort(fault, target)).ToList() is [_, ..] targets)
        {
            _refusalCounters[fault] = new RefusalCounter(fault, targets);
            _listeners.ForEach(Update);
        }

        UpdateMovedPorts(fault);
        var connections = ListConnections();
        connections.ForEach(connection => connection.Add(fault));
        return IdentifyAsync(connections);
    }) ?? Task.CompletedTask;

    /// <summary>Removes a fault and delivers held data.</summary>
    /// <returns>Whether it was there.</returns>
    public bool Heal(LinkFault fault) => _loop?.Invoke(() => Remove(fault)) ?? false;

    /// <summary>Removes faults, and ends the connections of which they hold something instead of delivering that.</summary>
    public void Discard(IReadOnlyCollection<LinkFault> faults) => _loop?.Invoke(() =>
    {
        ListConnections().ForEach(connection => connection.DiscardHeldData(faults));
        foreach (var fault in faults)
        {
            Remove(fault);
        }
    });

    /// <summary>
    /// Gives the requests that the tests have sent so far some time to pass the active faults, and ends the connections of those that do
    /// not. Waiting comes first, because a client of the fixture may need its connection in the next test.
    /// </summary>
    /// <param name="timeout">The time, on the system's clock.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task FlushRequestsOfTestsAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        var now = _loop?.Invoke(() => _loop.Now);
        while (!deadline.HasPassed && _loop?.Invoke(() => _connections.Keys.Any(HoldsRequest)) == true)
        {
            await Task.Delay(_settleInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        _loop?.Invoke(() => ListConnections().FindAll(HoldsRequest).ForEach(connection => connection.DiscardHeldData(_faults)));

        bool HoldsRequest(LinkConnection connection) => connection.Target.IsForTests && connection.HoldsRequestSince <= now;
    }

    /// <summary>
    /// Waits until the servers have finished the requests that faults have delivered late. Nothing shows that for a request that needs no
    /// response, so each is given a limited time. On the system's clock, because servers do not follow an injected one.
    /// </summary>
    /// <param name="timeout">Time for a request, from its delivery.</param>
    /// <param name="includesInstances">Whether it also waits for the requests of instances, and not only for those of the tests.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task WaitUntilSettledAsync(TimeSpan timeout, bool includesInstances, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(timeout, TimeProvider.System);
        while (!deadline.HasPassed && _loop?.Invoke(() => _connections.Keys.Any(IsUnsettled)) == true)
        {
            await Task.Delay(_settleInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        _loop?.Invoke(() => ListConnections().FindAll(connection => connection.IsDraining).ForEach(one => one.Close(reset: true)));

        bool IsUnsettled(LinkConnection connection) => connection.IsDraining
            || ((includesInstances || connection.Target.IsForTests)
                && connection.LastLateRequest is { } request && TimeProvider.System.GetElapsedTime(request) < timeout
                && !(connection.LastResponse is { } response && response > request
                    && TimeProvider.System.GetElapsedTime(response) >= _quietTime));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (IsClosed)
        {
            return;
        }

        await _shutdown.CancelAsync().ConfigureAwait(false);
        _loop?.Invoke(() =>
        {
            _listeners.ForEach(listener => listener.Close());
            _listeners.Clear();
            ListConnections().ForEach(connection => connection.Close(reset: true));
            _faults.ToList().ForEach(fault => Remove(fault));
        });
        _loop?.Dispose();
        _timers.Dispose();
        _shutdown.Dispose();
    }

    private Task SetGate(IWireGate? gate)
    {
        _gate = gate;
        var connections = ListConnections();
        connections.ForEach(connection => connection.SetGate(gate));
        return IdentifyAsync(connections);
    }

    private Task SetObservers(ImmutableArray<IRequestObserver> observers)
    {
        _observers = observers;
        var connections = ListConnections();
        connections.ForEach(connection => connection.SetObservers(observers));
        return IdentifyAsync(connections);
    }

    private static LinkRoute GetRoute(LinkConnection connection) => connection switch
    {
        { Caller: { } caller } when caller != LinkCaller.Disconnected => new(caller, connection.Target.Server),
        { Target.IsForTests: true } => new(LinkCaller.Tests, connection.Target.Server),
        _ => new(From: null, connection.Target.Server),
    };

    /// <summary>A port can only be closed for all. Other connections are refused by a reset, after they were accepted.</summary>
    private static bool ClosesPort(LinkFault fault, LinkTarget target) =>
        fault is { Refuses: true, Scope: { Count: null, Share: null } } && target.IsForTests && fault.Scope.Covers(target, null) == true;

    private void Listen(LinkEndpoint endpoint) => _loop?.Invoke(() =>
    {
        foreach (var target in endpoint.Targets)
        {
            _listeners.Add(new LinkListener(target, _loop, socket => Accept(socket, target)));
            Update(_listeners[^1]);
        }
    });

    private void Update(LinkListener listener)
    {
        if (IsServerDown(listener) || _faults.Exists(fault => ClosesPort(fault, listener.Target)))
        {
            listener.Close();
        }
        else if (!listener.IsOpen)
        {
            Declarations.ForgetAnnouncements(listener.Target.Port);
            listener.Open();
        }
    }

    private void UpdateMovedPorts(LinkFault fault) => _listeners.FindAll(listener => fault.Moves(listener.Target)).ForEach(Update);

    private LinkTarget? FindSuccessor(LinkListener listener) => _faults.Find(fault => fault.Moves(listener.Target))?.Successor;

    private bool IsServerDown(LinkListener listener)
    {
        if (listener.Target.IsForTests && FindSuccessor(listener) is { } successor)
        {
            return _listeners.Exists(other => other.IsInstanceDown && other.Target.Server == successor.Server);
        }

        return listener.IsInstanceDown;
    }

    private bool Remove(LinkFault fault)
    {
        var wasThere = _faults.Remove(fault);
        _publishedFaults = [.. _faults];
        ListConnections().ForEach(connection => connection.Remove(fault));
        if (_refusalCounters.Remove(fault, out var counter))
        {
            counter.Dispose();
            _listeners.ForEach(Update);
        }

        UpdateMovedPorts(fault);
        return wasThere;
    }

    private List<LinkConnection> ListConnections() => [.. _connections.OrderBy(entry => entry.Value).Select(entry => entry.Key)];

    private void Accept(Socket socket, LinkTarget target)
    {
        var connection = new LinkConnection(socket, target, _loop!, _timers, OnClosed) { OnSent = name => Sent?.Invoke(target, name) };
        _connections[connection] = _connectionCount++;
        connection.Tap?.Reader.DeclarationListener = target.Protocol is null ? null : Declarations.Accept(target);
        connection.Tap?.SetGate(_gate);
        connection.Tap?.SetInterceptor(_interceptor?.Watches(target) == true ? _interceptor : null);
        connection.Tap?.SetObservers(_observers);
        connection.Open(_faults);
        if (connection.NeedsCaller)
        {
            _ = IdentifyAsync([connection]);
        }
    }

    private void OnClosed(LinkConnection connection)
    {
        _connections.Remove(connection);
        _closedRoutes.Add(GetRoute(connection));
    }

    /// <summary>
    /// Finds the callers that faults depend on. That reads files below /proc, which must not hold up the loop, and must not wait for a
    /// thread of the pool either: the callers may be blocking all of them. Connections that arrive during a lookup share the next one.
    /// </summary>
    private Task IdentifyAsync(List<LinkConnection> candidates)
    {
        var connections = candidates.FindAll(connection => connection.NeedsCaller);
        if (connections.Count == 0 || IsClosed)
        {
            return Task.CompletedTask;
        }

        if (_unidentified.Count == 0)
        {
            var token = _shutdown.Token;
            _lastLookup = _lastLookup
                .ContinueWith(_ => LookUpAsync(token), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default)
                .Unwrap();
        }

        _unidentified.UnionWith(connections);
        return _lastLookup;
    }

    private async Task LookUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            var connections = _loop?.Invoke(TakeUnidentified) ?? [];
            var callers = await FindCallersAsync(connections, cancellationToken).ConfigureAwait(false);
            _loop?.Invoke(() =>
            {
                foreach (var (connection, caller) in connections.Zip(callers))
                {
                    SetCaller(connection, caller);
                }
            });
        }
        catch (OperationCanceledException)
        {
            // The links have closed.
        }
    }

    private List<LinkConnection> TakeUnidentified()
    {
        var connections = ListConnections().FindAll(_unidentified.Contains);
        _unidentified.Clear();
        return connections;
    }

    private async Task<IReadOnlyList<LinkCaller>> FindCallersAsync(List<LinkConnection> connections, CancellationToken cancellationToken) =>
        HostPlatform.IsLinux
            ? await Callers.FindAsync(connections, cancellationToken).ConfigureAwait(false)
            : connections.ConvertAll(connection => connection.Target.IsForTests ? LinkCaller.Tests : LinkCaller.Hidden);

    private void SetCaller(LinkConnection connection, LinkCaller caller)
    {
        foreach (var fault in _faults.Where(fault => caller == LinkCaller.Hidden
            && fault.Scope.Covers(connection.Target, caller) == false
            && fault.Scope.Covers(connection.Target, LinkCaller.Disconnected) == true))
        {
            fault.ReportBypass(
                $"{caller.Name} is connected to {connection.Target.Server}, and it may belong to any instance. "
                + "Run the servers as the user of the tests, or apply the fault to all connections of the server");
        }

        connection.SetCaller(caller);
    }
}

/// <summary>Numbers of connections in use. They are kept apart, because a named pool may be that of a parallel test.</summary>
/// <param name="Recorded">In the pools for the recorded servers.</param>
/// <param name="Named">In the pools whose name does not show their server.</param>
internal readonly record struct LastingPoolUsage(long Recorded, long Named)
{
    public bool Exceeds(LastingPoolUsage other) => Recorded > other.Recorded || Named > other.Named;

    public LastingPoolUsage Min(LastingPoolUsage other) => new(Math.Min(Recorded, other.Recorded), Math.Min(Named, other.Named));
}
