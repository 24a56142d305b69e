using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Links;

/// <summary>Divides the bytes of a client into requests, and delivers each when the gate and the failure points let it pass.</summary>
internal sealed class TapRequests(ConnectionTap tap, TapInterference interference, TapResponses responses)
{
    /// <summary>A failure point can inject an error only if it has all of a request, so it waits for so many bytes.</summary>
    private const int MaxInterceptedBytes = 8 * 1024 * 1024;

    private readonly List<WireExchange> _undelivered = [];
    private readonly ArrayBufferWriter<byte> _incompleteRequest = new();

    /// <summary>
    /// Whether the request that is being read has begun before there was an interceptor, so that its details are missing.
    /// </summary>
    private bool _predatesInterceptor;

    private bool _isRequestBegun;
    private long _requestBytes;

    /// <summary>The size of the request that is being read, including what has been delivered.</summary>
    private long _size;

    public TapOutput Output { get; } = new(LinkDirections.Requests);

    public IRequestInterceptor? Interceptor { get; private set; }

    public IReadOnlyList<WireExchange> Undelivered => _undelivered;

    public bool IsWithinRequest => _isRequestBegun || _incompleteRequest.WrittenCount > 0;

    public bool WantsData => !Output.HasEnded && _requestBytes < MaxHeldBytes;

    private int MaxHeldBytes => MayReplaceRequests ? MaxInterceptedBytes + LinkPipe.Capacity : LinkPipe.Capacity;

    private bool MayReplaceRequests => Interceptor is not null || tap.Reader is IFailurePointReader { AmendsTraffic: true };

    public void SetInterceptor(IRequestInterceptor? interceptor)
    {
        Interceptor = interceptor;
        _predatesInterceptor = IsWithinRequest;
    }

    /// <returns>The number of bytes that were read.</returns>
    public int Read(ReadOnlySpan<byte> data)
    {
        if (_size == 0)
        {
            tap.Observation.OnRequestBegun();
        }

        var rest = data;
        ProtocolRequest? request;
        (tap.Reader as OpaqueReader)?.FindsTurns = tap.Gate?.NeedsTurns(tap) ?? false;
        try
        {
            request = tap.Reader.ReadRequest(ref rest);
        }
        catch (Exception e)
        {
            tap.GiveUp(e);
            return 0;
        }

        var count = data.Length - rest.Length;
        _incompleteRequest.Write(data[..count]);
        _requestBytes += count;
        _size += count;
        if (request is not null)
        {
            Add(request);
        }

        return count;
    }

    /// <summary>Delivers the requests that nothing holds.</summary>
    public void Deliver()
    {
        AddEvents();
        var isBehindHeld = false;
        foreach (var exchange in _undelivered)
        {
            if (tap.IsFrozen || (isBehindHeld && !(exchange.IsIndependent && tap.Gate is { AllowsOvertaking: true })))
            {
                break;
            }

            if (!exchange.WasOffered)
            {
                exchange.WasOffered = true;
                exchange.IsRequestHeld = tap.Gate?.HoldsRequest(exchange) ?? false;
            }

            if (!exchange.IsRequestHeld && !tap.IsFrozen && IsAdmitted(exchange))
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
            if (!exchange.WasOffered && !exchange.WasQueued && !tap.IsFrozen)
            {
                exchange.WasQueued = true;
                tap.Gate?.OnQueued(exchange);
            }
        }
    }

    /// <returns>False when bytes wait only for the rest of their request.</returns>
    public bool TryDeliverIncomplete()
    {
        if (_incompleteRequest.WrittenCount == 0 || _undelivered.Count > 0 || interference.HoldsLaterRequests)
        {
            return true;
        }

        var mayBeIntercepted = MayReplaceRequests && !tap.IsPauseOver && !_isRequestBegun
            && _incompleteRequest.WrittenCount < MaxInterceptedBytes;
        if (!Output.HasEnded && (mayBeIntercepted || tap.WaitsForRest(_incompleteRequest)))
        {
            return false;
        }

        Output.Bytes.Write(_incompleteRequest.WrittenSpan);
        _requestBytes -= _incompleteRequest.WrittenCount;
        _incompleteRequest.ResetWrittenCount();
        _isRequestBegun = true;
        return true;
    }

    /// <summary>Delivers a held request without the bytes that commit it, if it is the next one and has such bytes.</summary>
    public bool TryDeliverUncommitted(WireExchange exchange)
    {
        var count = exchange.RequestBytes.Length - exchange.Request.CommitLength;
        if (exchange.Request.CommitLength <= 0 || count <= 0 || _undelivered.FirstOrDefault() != exchange)
        {
            return false;
        }

        Output.Bytes.Write(exchange.RequestBytes.AsSpan(0, count));
        _requestBytes -= count;
        exchange.RequestBytes = exchange.RequestBytes[count..];
        return true;
    }

    public void AbandonUndelivered() => _undelivered.ForEach(static exchange => exchange.Abandon());

    /// <summary>Drops what has not been delivered.</summary>
    public void Discard()
    {
        AbandonUndelivered();
        _undelivered.Clear();
        _incompleteRequest.ResetWrittenCount();
    }

    private void Add(ProtocolRequest sent)
    {
        var request = sent is { IsOnlyRecorded: true, HasResponse: false } ? ProtocolRequest.Passing : sent;
        var exchange = new WireExchange(tap, request, _incompleteRequest.WrittenSpan.ToArray())
        {
            IsIndependent = request.IsIndependent && !_isRequestBegun,
            Sent = sent,
            WasBegun = _isRequestBegun,
            Database = (tap.Reader as IFailurePointReader)?.Database,
            Interceptor = _predatesInterceptor || sent == ProtocolRequest.Passing ? null : Interceptor,
        };
        if (sent != ProtocolRequest.Passing)
        {
            sent.Database = exchange.Database;
        }

        tap.Observation.OnRequest(exchange, sent, _size);
        _incompleteRequest.ResetWrittenCount();
        (_isRequestBegun, _predatesInterceptor, _size) = (false, false, 0);
        _undelivered.Add(exchange);
        responses.OnRequestRead(exchange);
    }

    /// <summary>An event may make an injection write to the server, so it waits for the end of a request that has been begun.</summary>
    private void AddEvents()
    {
        if (_isRequestBegun || Output.HasEnded || tap.Reader is not IFailurePointReader reader
            || Interceptor?.WatchesEvents(tap.Target, reader.Database) != true)
        {
            return;
        }

        _undelivered.AddRange(reader.TakeEvents().Select(sent => new WireExchange(tap, ProtocolRequest.Passing, [])
        {
            IsEvent = true,
            Sent = sent,
            Database = reader.Database,
            Interceptor = Interceptor,
            Observed = new ObservedRequest(tap.Target.Server, reader.Database, sent, size: 0) { RoundTrip = sent },
        }));
    }

    private bool IsAdmitted(WireExchange exchange)
    {
        if (exchange.Interceptor is { } interceptor)
        {
            exchange.Interceptor = null;
            exchange.Decide = interceptor.Intercept(exchange);
        }

        var isSettled = responses.Pending is null && tap.Reader is not IFailurePointReader { IsWithinResponse: true };
        var isAdmitted = interference.Admits(exchange, isSettled);
        Output.Bytes.Write(interference.TakeQuestion());
        return isAdmitted;
    }

    private ReadOnlySpan<byte> GetBytesForServer(WireExchange exchange)
    {
        if (exchange.Substitute is { } substitute)
        {
            return substitute.Span;
        }

        return tap.Reader is IFailurePointReader own && !exchange.WasBegun
            ? own.Amend(exchange.Sent, exchange.RequestBytes)
            : exchange.RequestBytes;
    }

    private void Deliver(WireExchange exchange)
    {
        Output.Bytes.Write(GetBytesForServer(exchange));
        _requestBytes -= exchange.RequestBytes.Length;
        exchange.RequestBytes = [];
        exchange.IsDelivered = true;
        responses.OnRequestDelivered(exchange);
        tap.Gate?.OnDelivered(exchange);
        if (exchange.Substitute is not null)
        {
            exchange.Substitute = null;
            tap.ReadRewritten([]);
        }
    }
}
