using System.Buffers;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>Matches the bytes of a server with their requests, and forwards the responses in the order that the client expects.</summary>
internal sealed class TapResponses(ConnectionTap tap, TapInterference interference)
{
    /// <summary>So many requests without a response mean that the reader has lost its place.</summary>
    private const int MaxUnanswered = 200_000;

    /// <summary>In the order in which the server has got the requests.</summary>
    private readonly Queue<WireExchange> _unanswered = [];

    /// <summary>In the order in which the client has sent the requests.</summary>
    private readonly Queue<WireExchange> _unforwarded = [];

    private ArrayBufferWriter<byte>? _spareBuffer;
    private WireExchange? _lastAnswered;
    private long _responseBytes;

    public TapOutput Output { get; } = new(LinkDirections.Responses);

    /// <inheritdoc cref="ConnectionTap.HasOpenWork"/>
    public bool HasOpenWork { get; set; }

    /// <inheritdoc cref="ConnectionTap.Pending"/>
    public WireExchange? Pending => _unanswered.TryPeek(out var exchange) ? exchange : null;

    public IEnumerable<WireExchange> Unforwarded => _unforwarded;

    public bool HasLostItsPlace => _unforwarded.Count > MaxUnanswered;

    public bool HoldsBytes => _responseBytes != 0;

    public bool WantsData => !Output.HasEnded && _responseBytes < LinkPipe.Capacity;

    public void OnRequestRead(WireExchange exchange)
    {
        if (exchange.Request.HasResponse)
        {
            _unforwarded.Enqueue(exchange);
        }
    }

    public void OnRequestDelivered(WireExchange exchange)
    {
        if (Output.HasEnded)
        {
            exchange.Abandon();
        }

        if (exchange.IsInServer)
        {
            _unanswered.Enqueue(exchange);
        }
    }

    /// <returns>The number of bytes that were read.</returns>
    public int Read(ReadOnlySpan<byte> data)
    {
        tap.Observation.OnServerData();
        var rest = data;
        var pending = Pending;
        ProtocolResponse? response;
        try
        {
            response = tap.Reader.ReadResponse(ref rest, pending?.Request);
        }
        catch (Exception e)
        {
            tap.GiveUp(e);
            return 0;
        }

        OfferRestOfResponse();

        // What the server sends without a request stays behind the response before it.
        var count = data.Length - rest.Length;
        var bytes = interference.WithholdsResponse ? interference.Withhold(data[..count], response) : data[..count];
        if ((pending ?? _lastAnswered) is { IsForwarded: false } carrier && !CanPassAtOnce(carrier))
        {
            (carrier.ResponseBytes ??= TakeBuffer()).Write(bytes);
            _responseBytes += bytes.Length;
        }
        else
        {
            Output.Bytes.Write(bytes);
        }

        if (response is not null && pending is not null)
        {
            _lastAnswered = _unanswered.Dequeue();
            pending.Response = response;
            tap.Observation.OnResponse(pending.Observed, response);
            HasOpenWork = response.IsInTransaction && (HasOpenWork || pending.Request.Kind != RequestKind.Session);
            pending.IsResponseHeld = tap.Gate?.HoldsResponse(pending) ?? false;
        }

        return count;
    }

    /// <returns>False when bytes wait only for the rest of their response.</returns>
    public bool TryForward()
    {
        while (_unforwarded.TryPeek(out var exchange) && exchange is { IsDelivered: true, IsResponseHeld: false })
        {
            if (exchange.ResponseBytes is { } bytes)
            {
                var mayBeHeld = exchange is { IsInServer: true, Request: { Kind: not RequestKind.Session, ExpectsInterimResponse: false } };
                if (mayBeHeld && tap.WaitsForRest(bytes))
                {
                    return false;
                }

                Output.Bytes.Write(bytes.WrittenSpan);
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

    public void ReportFarewell()
    {
        if (tap.UnreadableReason is not null && _unforwarded.LastOrDefault() is { Response: null, IsAbandoned: false } last)
        {
            tap.Gate?.OnFarewell(last);
        }
    }

    public void AbandonUnanswered()
    {
        while (_unanswered.TryDequeue(out var exchange))
        {
            exchange.Abandon();
            _lastAnswered = exchange;
        }
    }

    /// <summary>A server may respond to the beginning of a turn at once, and to its end only after it has waited for a lock.</summary>
    private void OfferRestOfResponse()
    {
        if (tap.UnreadableReason is not null && _unforwarded.Count == 0 && _lastAnswered is { IsForwarded: true } last
            && tap.Gate?.HoldsRestOfResponse(last) == true)
        {
            (last.IsForwarded, last.IsResponseHeld) = (false, true);
            _unforwarded.Enqueue(last);
        }
    }

    /// <summary>Without a gate, bytes need a buffer only to stay behind others.</summary>
    private bool CanPassAtOnce(WireExchange carrier) => tap.Gate is null && _responseBytes == 0 && carrier.IsDelivered;

    private ArrayBufferWriter<byte> TakeBuffer()
    {
        var buffer = _spareBuffer ?? new ArrayBufferWriter<byte>();
        _spareBuffer = null;
        return buffer;
    }
}
