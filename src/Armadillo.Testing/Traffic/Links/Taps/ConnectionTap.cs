using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Links;

/// <summary>
/// Reads the traffic of one connection on its way into the pipes. Without a gate, it forwards every byte at once. With a gate, it forwards
/// whole requests and responses, when the gate lets them pass. The client always gets its responses in the order of its requests.
/// Failure points come after the gate, so it sees an injected error as the response of the server.
/// </summary>
internal sealed class ConnectionTap(LinkTarget target, ProtocolReader reader, ITapOwner owner)
{
    /// <summary>An incomplete request or response is forwarded when it has this size.</summary>
    private const int MaxIncompleteBytes = 1024 * 1024;

    /// <summary>The same for a request while a failure point is set, which can inject an error only if it has all of the request.</summary>
    private const int MaxInterceptedBytes = 8 * 1024 * 1024;

    /// <summary>So many requests without a response mean that the reader has lost its place.</summary>
    private const int MaxUnanswered = 200_000;

    /// <summary>A sender that pauses within a request or response may be waiting for something that its reader does not know of.</summary>
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(1);

    private readonly List<WireExchange> _undelivered = [];

    /// <summary>In the order in which the server has got the requests.</summary>
    private readonly Queue<WireExchange> _unanswered = [];

    /// <summary>In the order in which the client has sent the requests.</summary>
    private readonly Queue<WireExchange> _unforwarded = [];

    private readonly ArrayBufferWriter<byte> _incompleteRequest = new();
    private readonly ArrayBufferWriter<byte> _toServer = new();
    private readonly ArrayBufferWriter<byte> _toClient = new();
    private readonly TapInterference _interference = new();
    private ProtocolReader _reader = reader;
    private ArrayBufferWriter<byte>? _spareBuffer;
    private IWireGate? _gate;
    private IRequestInterceptor? _interceptor;

    /// <summary>
    /// Whether the request that is being read has begun before there was an interceptor, so that its details are missing.
    /// </summary>
    private bool _predatesInterceptor;

    private WireExchange? _lastAnswered;
    private IDisposable? _pauseTimer;
    private LinkChunkKind? _clientEnding;
    private LinkChunkKind? _serverEnding;
    private bool _hasClientEnded;
    private bool _hasServerEnded;
    private bool _isRequestBegun;
    private bool _isPauseOver;
    private long _requestBytes;
    private long _responseBytes;

    public LinkTarget Target => target;

    /// <summary>Who has opened the connection; null while no gate has asked.</summary>
    public LinkCaller? Caller { get; set; }

    public bool NeedsCaller => Caller is null && _gate is not null && _gate.NeedsCaller(target);

    /// <summary>Whether the server has accepted the connection. The link accepts it even while the server is down.</summary>
    public bool HasReachedServer { get; set; }

    /// <summary>Why the connection cannot be read; null while it can.</summary>
    public string? UnreadableReason { get; private set; }

    /// <summary>Whether a transaction is open and has read or written something.</summary>
    public bool HasOpenWork { get; private set; }

    /// <summary>Whether nothing is forwarded any more. Such a connection can only be broken.</summary>
    public bool IsFrozen { get; private set; }

    public ProtocolReader Reader => _reader;

    public int ConsumerCount => _reader.ConsumerCount;

    /// <summary>The oldest request that the server is working on.</summary>
    public WireExchange? Pending => _unanswered.TryPeek(out var exchange) ? exchange : null;

    public bool WantsRequests => !_hasClientEnded && !IsFrozen && _requestBytes < MaxHeldRequestBytes;

    public bool WantsResponses => !_hasServerEnded && !IsFrozen && _responseBytes < LinkPipe.Capacity;

    private int MaxHeldRequestBytes => _interceptor is null ? LinkPipe.Capacity : MaxInterceptedBytes + LinkPipe.Capacity;

    /// <summary>Replaces the gate. What the previous one holds is released, and a frozen connection is broken.</summary>
    public void SetGate(IWireGate? gate)
    {
        _gate = gate;
        _reader.NeedsDetails = gate is not null || _interceptor is not null;
        if (IsFrozen)
        {
            Break();
            return;
        }

        foreach (var exchange in _undelivered.Concat(_unforwarded))
        {
            (exchange.IsRequestHeld, exchange.IsResponseHeld) = (false, false);
        }

        Pump();
    }

    /// <summary>Shows the requests that begin from now on to another interceptor, or to none.</summary>
    public void SetInterceptor(IRequestInterceptor? interceptor)
    {
        if (interceptor != _interceptor)
        {
            _interceptor = interceptor;
            _predatesInterceptor = _isRequestBegun || _incompleteRequest.WrittenCount > 0;
            _reader.NeedsDetails = _gate is not null || interceptor is not null;
            Pump();
        }
    }

    /// <summary>Takes what has arrived from one end.</summary>
    public void Add(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        _isPauseOver = false;
        if (kind != LinkChunkKind.Data && direction == LinkDirections.Requests)
        {
            (_hasClientEnded, _clientEnding) = (true, kind);
            ReportFarewell();
        }
        else if (kind != LinkChunkKind.Data)
        {
            (_hasServerEnded, _serverEnding) = (true, kind);
            _interference.OnServerEnded();
            AbandonUnanswered();
        }
        else if (direction == LinkDirections.Responses && _interference.IsRewriting)
        {
            Read(direction, _interference.Rewrite(data, _toServer));
        }
        else
        {
            Read(direction, data);
        }

        Pump();
    }

    /// <summary>Forwards what the gate has released. The gate must not call this from one of its callbacks.</summary>
    public void Resume()
    {
        Pump();
        owner.Advance();
    }

    /// <summary>Forwards a held request without the bytes that commit it. The gate must not call this from one of its callbacks.</summary>
    public void ForwardUncommitted(WireExchange exchange)
    {
        var count = exchange.RequestBytes.Length - exchange.Request.CommitLength;
        if (exchange.Request.CommitLength > 0 && count > 0 && _undelivered.FirstOrDefault() == exchange && !IsFrozen)
        {
            _toServer.Write(exchange.RequestBytes.AsSpan(0, count));
            _requestBytes -= count;
            exchange.RequestBytes = exchange.RequestBytes[count..];
            Resume();
        }
    }

    public void Freeze() => IsFrozen = true;

    /// <summary>Resets the connection at both ends. The gate must not call this from one of its callbacks.</summary>
    public void Break() => owner.Break();

    public void OnClosed()
    {
        IsFrozen = true;
        _pauseTimer?.Dispose();
        _interference.OnClosed();
        foreach (var exchange in _undelivered.Concat(_unforwarded))
        {
            Abandon(exchange);
        }
    }

    private void Read(LinkDirections direction, ReadOnlySpan<byte> data)
    {
        var hasAdvanced = true;
        while (!data.IsEmpty && !IsFrozen && _interference.Ending != ConnectionEnding.Reset)
        {
            var count = direction == LinkDirections.Requests ? ReadRequest(data) : ReadResponse(data);
            if (count == 0 && !hasAdvanced)
            {
                GiveUp("its reader makes no progress");
            }

            hasAdvanced = count > 0;
            data = data[count..];
        }

        if (_unforwarded.Count > MaxUnanswered)
        {
            GiveUp("its responses are not recognized");
        }
    }

    /// <returns>The number of bytes that were read.</returns>
    private int ReadRequest(ReadOnlySpan<byte> data)
    {
        var rest = data;
        ProtocolRequest? request;
        (_reader as OpaqueReader)?.FindsTurns = _gate?.NeedsTurns(this) ?? false;
        try
        {
            request = _reader.ReadRequest(ref rest);
        }
        catch (Exception e)
        {
            GiveUp(e);
            return 0;
        }

        var count = data.Length - rest.Length;
        _incompleteRequest.Write(data[..count]);
        _requestBytes += count;
        if (request is not null)
        {
            var exchange = new WireExchange(this, request, _incompleteRequest.WrittenSpan.ToArray())
            {
                IsIndependent = request.IsIndependent && !_isRequestBegun,
                WasBegun = _isRequestBegun,
                Database = (_reader as IFailurePointReader)?.Database,
                Interceptor = _predatesInterceptor || request == ProtocolRequest.Passing ? null : _interceptor,
            };
            _incompleteRequest.ResetWrittenCount();
            (_isRequestBegun, _predatesInterceptor) = (false, false);
            _undelivered.Add(exchange);
            if (request.HasResponse)
            {
                _unforwarded.Enqueue(exchange);
            }
        }

        return count;
    }

    /// <returns>The number of bytes that were read.</returns>
    private int ReadResponse(ReadOnlySpan<byte> data)
    {
        var rest = data;
        var pending = Pending;
        ProtocolResponse? response;
        try
        {
            response = _reader.ReadResponse(ref rest, pending?.Request);
        }
        catch (Exception e)
        {
            GiveUp(e);
            return 0;
        }

        OfferRestOfResponse();

        // What the server sends without a request stays behind the response before it.
        var count = data.Length - rest.Length;
        var bytes = _interference.WithholdsResponse ? _interference.Withhold(data[..count], response) : data[..count];
        if ((pending ?? _lastAnswered) is { IsForwarded: false } carrier && !CanPassAtOnce(carrier))
        {
            (carrier.ResponseBytes ??= TakeBuffer()).Write(bytes);
            _responseBytes += bytes.Length;
        }
        else
        {
            _toClient.Write(bytes);
        }

        if (response is not null && pending is not null)
        {
            _lastAnswered = _unanswered.Dequeue();
            pending.Response = response;
            HasOpenWork = response.IsInTransaction && (HasOpenWork || pending.Request.Kind != RequestKind.Session);
            pending.IsResponseHeld = _gate?.HoldsResponse(pending) ?? false;
        }

        return count;
    }

    /// <summary>A server may respond to the beginning of a turn at once, and to its end only after it has waited for a lock.</summary>
    private void OfferRestOfResponse()
    {
        if (UnreadableReason is not null && _unforwarded.Count == 0 && _lastAnswered is { IsForwarded: true } last
            && _gate?.HoldsRestOfResponse(last) == true)
        {
            (last.IsForwarded, last.IsResponseHeld) = (false, true);
            _unforwarded.Enqueue(last);
        }
    }

    private void ReportFarewell()
    {
        if (UnreadableReason is not null && _unforwarded.LastOrDefault() is { Response: null, IsAbandoned: false } last)
        {
            _gate?.OnFarewell(last);
        }
    }

    /// <summary>Without a gate, bytes need a buffer only to stay behind others.</summary>
    private bool CanPassAtOnce(WireExchange carrier) => _gate is null && _responseBytes == 0 && carrier.IsDelivered;

    private ArrayBufferWriter<byte> TakeBuffer()
    {
        var buffer = _spareBuffer ?? new ArrayBufferWriter<byte>();
        _spareBuffer = null;
        return buffer;
    }

    private void Abandon(WireExchange exchange)
    {
        if (!exchange.IsAbandoned)
        {
            exchange.IsAbandoned = true;
            _gate?.OnAbandoned(exchange);
        }
    }

    private void GiveUp(Exception failure) =>
        GiveUp(failure is InvalidDataException ? failure.Message : $"its reader has failed with {failure.GetType().Name}");

    private void GiveUp(string reason)
    {
        UnreadableReason ??= reason;
        _reader = new OpaqueReader();
        HasOpenWork = false;
        _undelivered.ForEach(Abandon);
        AbandonUnanswered();
    }

    private void AbandonUnanswered()
    {
        while (_unanswered.TryDequeue(out var exchange))
        {
            Abandon(exchange);
            _lastAnswered = exchange;
        }
    }

    private void Pump()
    {
        DeliverRequests();
        if (_interference.Ending is ConnectionEnding.Close or ConnectionEnding.Drain)
        {
            EndStreams();
        }

        var isWithinRequest = !IsFrozen && !TryDeliverIncompleteRequest();
        var isWithinResponse = !IsFrozen && !TryForwardResponses();
        Flush(LinkDirections.Requests, _toServer);
        Flush(LinkDirections.Responses, _toClient);
        if (_interference.Ending == ConnectionEnding.Reset)
        {
            Break();
        }

        if (!IsFrozen)
        {
            ForwardEndings();
        }

        _pauseTimer?.Dispose();
        _pauseTimer = isWithinRequest || isWithinResponse ? owner.StartTimer(_maxPause, EndPause) : null;
    }

    /// <summary>Lets the server, and perhaps the client, see a normal end after what it has got so far.</summary>
    private void EndStreams()
    {
        _undelivered.ForEach(Abandon);
        _undelivered.Clear();
        _incompleteRequest.ResetWrittenCount();
        (_hasClientEnded, _clientEnding) = (true, LinkChunkKind.End);
        if (_interference.Ending == ConnectionEnding.Close)
        {
            (_hasServerEnded, _serverEnding) = (true, LinkChunkKind.End);
            AbandonUnanswered();
        }

        _interference.Ending = ConnectionEnding.None;
    }

    private void EndPause()
    {
        _isPauseOver = true;
        Resume();
    }

    private void DeliverRequests()
    {
        var isBehindHeld = false;
        foreach (var exchange in _undelivered)
        {
            if (IsFrozen || (isBehindHeld && !(exchange.IsIndependent && _gate is { AllowsOvertaking: true })))
            {
                break;
            }

            if (!exchange.WasOffered)
            {
                exchange.WasOffered = true;
                exchange.IsRequestHeld = _gate?.HoldsRequest(exchange) ?? false;
            }

            if (!exchange.IsRequestHeld && !IsFrozen && IsAdmitted(exchange))
            {
                Deliver(exchange);
            }
            else if (exchange is { IsIndependent: true, IsRequestHeld: true })
            {
                isBehindHeld = true;
            }
            else
            {
                break;
            }
        }

        _undelivered.RemoveAll(static exchange => exchange.IsDelivered);
        foreach (var exchange in _undelivered)
        {
            if (!exchange.WasOffered && !exchange.WasQueued && !IsFrozen)
            {
                exchange.WasQueued = true;
                _gate?.OnQueued(exchange);
            }
        }
    }

    private bool IsAdmitted(WireExchange exchange)
    {
        if (exchange.Interceptor is { } interceptor)
        {
            exchange.Interceptor = null;
            exchange.Decide = interceptor.Intercept(exchange);
        }

        return _interference.Admits(exchange, isSettled: Pending is null && _reader is not IFailurePointReader { IsWithinResponse: true });
    }

    private ReadOnlySpan<byte> GetBytesForServer(WireExchange exchange)
    {
        if (exchange.Substitute is { } substitute)
        {
            return substitute.Span;
        }

        return _reader is IFailurePointReader own && !exchange.WasBegun
            ? own.Amend(exchange.Request, exchange.RequestBytes)
            : exchange.RequestBytes;
    }

    private void Deliver(WireExchange exchange)
    {
        _toServer.Write(GetBytesForServer(exchange));
        _requestBytes -= exchange.RequestBytes.Length;
        exchange.RequestBytes = [];
        exchange.IsDelivered = true;
        if (_hasServerEnded)
        {
            Abandon(exchange);
        }

        if (exchange.IsInServer)
        {
            _unanswered.Enqueue(exchange);
        }

        _gate?.OnDelivered(exchange);
        if (exchange.Substitute is not null)
        {
            exchange.Substitute = null;
            Read(LinkDirections.Responses, _interference.Rewrite([], _toServer));
        }
    }

    /// <returns>False when bytes wait only for the rest of their request.</returns>
    private bool TryDeliverIncompleteRequest()
    {
        if (_incompleteRequest.WrittenCount == 0 || _undelivered.Count > 0 || _interference.HoldsLaterRequests)
        {
            return true;
        }

        var mayBeIntercepted = _interceptor is not null && !_isPauseOver && !_isRequestBegun
            && _incompleteRequest.WrittenCount < MaxInterceptedBytes;
        if (!_hasClientEnded && (mayBeIntercepted || WaitsForRest(_incompleteRequest)))
        {
            return false;
        }

        _toServer.Write(_incompleteRequest.WrittenSpan);
        _requestBytes -= _incompleteRequest.WrittenCount;
        _incompleteRequest.ResetWrittenCount();
        _isRequestBegun = true;
        return true;
    }

    /// <returns>False when bytes wait only for the rest of their response.</returns>
    private bool TryForwardResponses()
    {
        while (_unforwarded.TryPeek(out var exchange) && exchange is { IsDelivered: true, IsResponseHeld: false })
        {
            if (exchange.ResponseBytes is { } bytes)
            {
                var mayBeHeld = exchange is { IsInServer: true, Request: { Kind: not RequestKind.Session, ExpectsInterimResponse: false } };
                if (mayBeHeld && WaitsForRest(bytes))
                {
                    return false;
                }

                _toClient.Write(bytes.WrittenSpan);
                _responseBytes -= bytes.WrittenCount;
                exchange.ResponseBytes = null;
                bytes.ResetWrittenCount();
                _spareBuffer = bytes;
            }

            if (exchange.IsInServer)
            {
                break;
            }

            _unforwarded.Dequeue().IsForwarded = true;
        }

        return true;
    }

    private bool WaitsForRest(ArrayBufferWriter<byte> bytes) =>
        _gate is not null && !_isPauseOver && bytes.WrittenCount < MaxIncompleteBytes;

    private void Flush(LinkDirections direction, ArrayBufferWriter<byte> bytes)
    {
        if (bytes.WrittenCount > 0)
        {
            owner.Forward(direction, LinkChunkKind.Data, bytes.WrittenSpan);
            bytes.ResetWrittenCount();
        }
    }

    /// <summary>An end of the stream comes after everything that was sent before it.</summary>
    private void ForwardEndings()
    {
        if (_clientEnding is { } clientEnding && _undelivered.Count == 0)
        {
            _clientEnding = null;
            owner.Forward(LinkDirections.Requests, clientEnding, []);
        }

        if (_serverEnding is { } serverEnding && _responseBytes == 0)
        {
            _serverEnding = null;
            owner.Forward(LinkDirections.Responses, serverEnding, []);
        }
    }
}

/// <summary>The connection that a tap belongs to.</summary>
internal interface ITapOwner
{
    /// <summary>Puts data, or the end of the stream, into a pipe.</summary>
    void Forward(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data);

    /// <summary>Delivers what the pipes hold, after the tap has acted by itself.</summary>
    void Advance();

    void Break();

    /// <summary>Calls an action on the loop, unless the result is disposed first.</summary>
    IDisposable StartTimer(TimeSpan delay, Action action);
}
