using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>
/// One connection through a link. When one end closes its direction or resets the connection, the other end sees that at the same
/// position in the stream.
/// </summary>
internal sealed class LinkConnection : ITapOwner
{
    private readonly LinkLoop _loop;
    private readonly LinkTimers _timers;
    private readonly Action<LinkConnection> _onClosed;
    private readonly List<ConnectionFault> _faults = [];

    /// <summary>Faults that may apply, depending on who the caller is. Nothing is forwarded meanwhile.</summary>
    private readonly List<(LinkFault Fault, bool IsNew)> _undecidedFaults = [];

    private readonly LinkPipe _requests;
    private readonly LinkPipe _responses;
    private readonly LinkSocket _client;

    /// <summary>Null unless the tap's reader lets the link decrypt.</summary>
    private readonly TlsBridge? _tls;

    private LinkSocket? _server;

    /// <summary>The fault that has led it to another instance than that of its port; null for none.</summary>
    private LinkFault? _move;

    private LinkCaller? _caller;
    private IDisposable? _timer;
    private TimeSpan? _timerDue;
    private Phase _phase;
    private string? _httpRequest;

    public LinkConnection(Socket client, LinkTarget target, LinkLoop loop, LinkTimers timers, Action<LinkConnection> onClosed)
    {
        _loop = loop;
        _timers = timers;
        _onClosed = onClosed;
        Target = target;
        CallerAddress = (IPEndPoint)client.RemoteEndPoint!;
        _requests = new LinkPipe(LinkDirections.Requests, _faults, loop);
        _responses = new LinkPipe(LinkDirections.Responses, _faults, loop);
        _client = loop.Add(client, () => Advance(_requests), () => Advance());
        Tap = target.IsObserved ? new ConnectionTap(target, target.Protocol?.CreateReader() ?? new HttpReader(), this) : null;
        if (Tap is { Reader: ITlsReader reader } && target.Certificates is { } certificates)
        {
            _tls = new TlsBridge(reader, certificates, Tap, (direction, data) => Forward(direction, LinkChunkKind.Data, data));
        }
    }

    private enum Phase
    {
        Forwarding,

        /// <summary>Both ends were told that the stream has ended; their data is discarded until they close.</summary>
        Cut,

        /// <summary>The caller is gone, and the server finishes the requests that it has got.</summary>
        Draining,

        Closed,
    }

    public LinkTarget Target { get; }

    public IPEndPoint CallerAddress { get; }

    /// <summary>Who has opened it; null while that is unknown.</summary>
    public LinkCaller? Caller => _caller;

    /// <summary>Gets the name of each request to a server that the library has not launched.</summary>
    public Action<string>? OnSent { get; init; }

    /// <summary>The HTTP request that such a server is working on; null for none, and during a fault.</summary>
    public string? UnansweredRequest => _faults.Count == 0 && !_requests.HasSenderEnded ? _httpRequest : null;

    /// <summary>Reads its traffic; null when its port is not observed.</summary>
    public ConnectionTap? Tap { get; }

    /// <summary>Whether it waits for <see cref="SetCaller"/>.</summary>
    public bool NeedsCaller => (_undecidedFaults.Count > 0 || Tap is { NeedsCaller: true }) && _phase != Phase.Closed;

    /// <summary>Whether it waits for the server to close, after <see cref="DiscardHeldData"/>.</summary>
    public bool IsDraining => _phase == Phase.Draining;

    /// <summary>When the oldest request that it still holds has arrived, on the clock of the loop; null when there is none.</summary>
    public TimeSpan? HoldsRequestSince => _faults.Count > 0 ? _requests.HoldsBytesSince : null;

    /// <summary>When a request that a fault had held was last delivered, as a timestamp of the system; null for never.</summary>
    public long? LastLateRequest => _requests.LastLateDelivery;

    /// <summary>When the server last sent data after such a request; null for never.</summary>
    public long? LastResponse { get; private set; }

    private LinkSocket? ConnectedServer => _server is { IsConnecting: false } ? _server : null;

    /// <summary>Begins to forward.</summary>
    /// <param name="faults">The active faults of all links.</param>
    public void Open(List<LinkFault> faults)
    {
        faults.ForEach(fault => Consider(fault, isNew: true));
        Advance(_requests);
    }

    /// <summary>Shows its traffic to another gate, or to none.</summary>
    public void SetGate(IWireGate? gate)
    {
        Tap?.SetGate(gate);
        Advance();
    }

    /// <summary>Shows its requests to an interceptor, if that watches its port.</summary>
    public void SetInterceptor(IRequestInterceptor interceptor)
    {
        Tap?.SetInterceptor(interceptor.Watches(Target) ? interceptor : null);
        Advance();
    }

    /// <summary>Shows its requests to those of the observers that watch its port.</summary>
    public void SetObservers(ImmutableArray<IRequestObserver> observers)
    {
        Tap?.SetObservers(observers);
        Advance();
    }

    /// <summary>Applies a fault that has just begun, if the connection is in its scope.</summary>
    public void Add(LinkFault fault)
    {
        if (fault.Successor is not null || (!fault.Scope.IsForNewConnections && !fault.Refuses))
        {
            Consider(fault, isNew: false);
            Advance();
        }
    }

    /// <summary>Ends a fault: delivers what it holds, or resets the connection if it has lost data or was led elsewhere.</summary>
    public void Remove(LinkFault fault)
    {
        _undecidedFaults.RemoveAll(undecided => undecided.Fault == fault);
        var own = _faults.Find(candidate => candidate.Fault == fault);
        if (own is { HasLeftGap: true } || fault == _move)
        {
            Close(reset: true);
        }

        _faults.RemoveAll(candidate => candidate == own);
        Advance();
    }

    public void SetCaller(LinkCaller caller)
    {
        _caller = caller;
        Tap?.Caller = caller;
        var undecidedFaults = _undecidedFaults.ToList();
        _undecidedFaults.Clear();
        undecidedFaults.ForEach(undecided => Consider(undecided.Fault, undecided.IsNew));

        // The process may be readable by the next fault, or have passed the connection on.
        _caller = caller == LinkCaller.Hidden ? null : caller;
        Advance(_requests);
    }

    /// <summary>Ends the connection if one of the faults holds something of it, so that this never arrives.</summary>
    public void DiscardHeldData(IReadOnlyCollection<LinkFault> faults)
    {
        var isHeld = _undecidedFaults.Exists(undecided => faults.Contains(undecided.Fault))
            || _faults.Exists(own => faults.Contains(own.Fault)
                && (own.HasLeftGap || _server is null || Holds(own, _requests) || Holds(own, _responses)));
        if (!isHeld || _phase == Phase.Closed)
        {
            return;
        }

        if (ConnectedServer is not { } server || _responses.HasSenderEnded || _responses.IsRefused)
        {
            Close(reset: true);
            return;
        }

        _phase = Phase.Draining;
        _loop.Close(_client, reset: true);
        _undecidedFaults.Clear();
        _faults.Clear();
        _requests.Discard();
        _responses.Discard();
        server.TryShutDown(SocketShutdown.Send);
        Advance();

        static bool Holds(ConnectionFault fault, LinkPipe pipe) => pipe.HoldsData && fault.GetEffect(pipe.Direction) is not null;
    }

    /// <param name="reset">Whether both ends see a reset instead of a normal end.</param>
    public void Close(bool reset)
    {
        if (_phase != Phase.Closed)
        {
            _phase = Phase.Closed;
            _timer?.Dispose();
            Tap?.OnClosed();
            if (_tls is not null)
            {
                _tls.OnClosed();
                _loop.Post(_tls.Release);
            }

            _loop.Close(_server, reset);
            _loop.Close(_client, reset);
            _onClosed(this);
        }
    }

    void ITapOwner.Forward(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        if (_tls is not null && kind == LinkChunkKind.Data)
        {
            _tls.Forward(direction, data);
        }
        else
        {
            Forward(direction, kind, data);
        }
    }

    void ITapOwner.Advance() => Advance();

    void ITapOwner.Break() => Close(reset: true);

    IDisposable ITapOwner.StartTimer(TimeSpan delay, Action action) => _timers.Start(delay, () => _loop.Post(action));

    private void Consider(LinkFault fault, bool isNew)
    {
        if (fault.Successor is not null)
        {
            ConsiderMove(fault);
            return;
        }

        if (isNew && fault.Scope.IsForOpenConnections)
        {
            return;
        }

        var isCovered = fault.Scope.Covers(Target, _caller);
        if (isCovered is null)
        {
            _undecidedFaults.Add((fault, isNew));
        }

        if (isCovered != true || _phase != Phase.Forwarding || (fault.ResetsOpenConnections && isNew) || !fault.Draw())
        {
            return;
        }

        var own = new ConnectionFault(fault, () => fault.AddAffectedConnection(Target, _caller));
        if (!fault.Refuses && !fault.ResetsOpenConnections)
        {
            _faults.Add(own);
            if (!fault.Scope.WaitsForData)
            {
                own.Activate();
            }
        }
        else if (fault.TryClaim())
        {
            own.Count(0);
            Close(reset: true);
        }
    }

    /// <summary>A connection that a block has kept from the server so far is moved like a new one.</summary>
    private void ConsiderMove(LinkFault fault)
    {
        if (_server is null && fault.Moves(Target))
        {
            _move = fault;
            fault.AddAffectedConnection(Target, _caller);
        }
    }

    /// <summary>Does everything that is possible without waiting, and says what to wait for.</summary>
    /// <param name="readable">The direction whose sender may have data.</param>
    private void Advance(LinkPipe? readable = null)
    {
        try
        {
            if (_phase != Phase.Closed && !NeedsCaller)
            {
                Connect();
                Receive(readable);
                Deliver();
            }
        }
        catch (SocketException)
        {
            // Nobody listens, or there are no file descriptors left.
            Close(reset: true);
        }

        if (_phase != Phase.Closed)
        {
            Wait();
        }
    }

    private void Connect()
    {
        if (_server is not null)
        {
            return;
        }

        var blocks = _faults.FindAll(static fault => fault.GetEffect(LinkDirections.Requests) is { HoldsNewConnection: true });
        blocks.ForEach(static fault => fault.Count(0));
        if (blocks.Count > 0)
        {
            return;
        }

        _client.Socket.NoDelay = true;
        var address = (_move?.Successor ?? Target).Address;
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _server = _loop.Add(socket, () => Advance(_responses), OnServerWritable);
        socket.NoDelay = true;
        try
        {
            socket.Connect(address);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            _server.IsConnecting = true;
        }
    }

    private void OnServerWritable()
    {
        if (_server!.IsConnecting && _server.Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is not 0)
        {
            Close(reset: true);
            return;
        }

        _server.IsConnecting = false;
        Advance();
    }

    private void Receive(LinkPipe? pipe)
    {
        if (pipe is null || !WantsToRead(pipe) || (pipe == _requests && _phase == Phase.Draining))
        {
            return;
        }

        var sender = pipe == _requests ? _client : _server!;
        var count = sender.Socket.Receive(_loop.Buffer.AsSpan(), SocketFlags.None, out var error);
        if (error == SocketError.WouldBlock)
        {
            return;
        }

        var data = _loop.Buffer.AsSpan(0, error == SocketError.Success ? count : 0);
        if (data.IsEmpty)
        {
            Admit(pipe, error == SocketError.Success ? LinkChunkKind.End : LinkChunkKind.Reset, data);
            return;
        }

        if (_phase == Phase.Cut && (_requests.HasSenderEnded || _responses.HasSenderEnded))
        {
            // A sender that only writes does not notice the end of the stream.
            Close(reset: false);
            return;
        }

        foreach (var fault in _faults)
        {
            fault.Observe(pipe.Direction, data);
        }

        LastResponse = pipe == _responses && LastLateRequest is not null ? TimeProvider.System.GetTimestamp() : LastResponse;
        Admit(pipe, LinkChunkKind.Data, data);
    }

    private bool WantsToRead(LinkPipe pipe) =>
        pipe.WantsToRead && (Tap is null || (pipe == _requests ? Tap.WantsRequests : Tap.WantsResponses));

    private void Admit(LinkPipe pipe, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        if (Tap is null)
        {
            Forward(pipe.Direction, kind, data);
        }
        else if (_tls is not null)
        {
            _tls.Add(pipe.Direction, kind, data);
        }
        else
        {
            Tap.Add(pipe.Direction, kind, data);
        }
    }

    private void Forward(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        if (direction == LinkDirections.Requests)
        {
            NoteSent(data);
            _requests.Add(kind, data, ConnectedServer);
        }
        else
        {
            _httpRequest = null;
            _responses.Add(kind, data, _client);
        }
    }

    /// <summary>Only HTTP is known to have a response to each request. Of other requests, only the size is known.</summary>
    private void NoteSent(ReadOnlySpan<byte> data)
    {
        if (Target.Upstream is null || data.IsEmpty)
        {
            return;
        }

        if (_httpRequest is null && char.IsAsciiLetterUpper((char)data[0]) && data.IndexOf(" HTTP/1."u8) is > 0 and var end)
        {
            _httpRequest = RequestNames.Generalize(Encoding.Latin1.GetString(data[..end]).Split('?')[0]);
        }

        OnSent?.Invoke(_httpRequest ?? string.Create(CultureInfo.InvariantCulture, $"a request of {data.Length} bytes"));
    }

    private void Deliver()
    {
        if (_phase == Phase.Forwarding && ConnectedServer is { } server)
        {
            Tap?.HasReachedServer = true;
            _requests.Deliver(server);
            _responses.Deliver(_client);
            FollowEndings(server);
        }

        if (_responses.HasSenderEnded && (_phase == Phase.Draining || (_phase == Phase.Cut && _requests.HasSenderEnded)))
        {
            Close(reset: false);
        }
    }

    private void FollowEndings(LinkSocket server)
    {
        if (_requests.Ending == LinkChunkKind.Reset || _responses.Ending == LinkChunkKind.Reset)
        {
            Close(reset: true);
        }
        else if (_requests.Ending == LinkChunkKind.Cut || _responses.Ending == LinkChunkKind.Cut)
        {
            // Closing a socket with unread data would reset it, and the bytes before the cut might be lost.
            _phase = Phase.Cut;
            _requests.Discard();
            _responses.Discard();
            _client.TryShutDown(SocketShutdown.Send);
            server.TryShutDown(SocketShutdown.Send);
            if (_requests.IsRefused || _responses.IsRefused)
            {
                Close(reset: false);
            }
        }
        else if ((_requests.Ending is not null || _requests.IsRefused) && (_responses.Ending is not null || _responses.IsRefused))
        {
            Close(reset: _requests.IsRefused || _responses.IsRefused);
        }
    }

    private void Wait()
    {
        var isPaused = NeedsCaller;
        _client.WantsToRead = !isPaused && WantsToRead(_requests);
        _client.WantsToWrite = !isPaused && _responses.WantsToWrite;
        _server?.WantsToRead = !isPaused && !_server.IsConnecting && WantsToRead(_responses);
        _server?.WantsToWrite = !isPaused && _requests.WantsToWrite;

        var (request, response) = (_requests.NextDue, _responses.NextDue);
        var due = isPaused ? null : response is null || request < response ? request : response;
        if (due != _timerDue)
        {
            _timerDue = due;
            _timer?.Dispose();
            _timer = due is { } time ? _timers.Start(time - _loop.Now, () => _loop.Post(OnTimer)) : null;
        }
    }

    private void OnTimer()
    {
        // A timer that was early must be set again.
        _timerDue = null;
        Advance();
    }
}
