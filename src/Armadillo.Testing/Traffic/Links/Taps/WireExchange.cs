using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Links;

/// <summary>Sees the requests and responses of all observed connections, and may hold them. It is called on the loop.</summary>
internal interface IWireGate
{
    /// <summary>Whether independent requests may pass a held one on the same connection.</summary>
    bool AllowsOvertaking { get; }

    /// <summary>Returns whether connections through a port must wait until their caller is known.</summary>
    bool NeedsCaller(LinkTarget target);

    /// <summary>Returns whether the traffic of a connection that cannot be read is divided into turns, which have responses.</summary>
    bool NeedsTurns(ConnectionTap connection);

    /// <summary>Is called when a request could be delivered.</summary>
    /// <returns>Whether it is held until <see cref="WireExchange.ReleaseRequest"/>.</returns>
    bool HoldsRequest(WireExchange exchange);

    /// <summary>Is called when a request cannot be delivered, because an earlier one on its connection is held.</summary>
    void OnQueued(WireExchange exchange);

    void OnDelivered(WireExchange exchange);

    /// <summary>Is called when no response to a request will be recognized.</summary>
    void OnAbandoned(WireExchange exchange);

    /// <summary>Is called when a response is complete.</summary>
    /// <returns>Whether it is held until <see cref="WireExchange.ReleaseResponse"/>.</returns>
    bool HoldsResponse(WireExchange exchange);

    /// <summary>Is called when a server sends more after the response to a turn has been forwarded.</summary>
    /// <returns>Whether that is held until <see cref="WireExchange.ReleaseResponse"/>.</returns>
    bool HoldsRestOfResponse(WireExchange exchange);

    /// <summary>Is called when a client closes its connection without waiting for the response to its turn.</summary>
    void OnFarewell(WireExchange exchange);
}

/// <summary>One request on an observed connection, with its response. Only the loop changes it.</summary>
internal sealed class WireExchange(ConnectionTap connection, ProtocolRequest request, byte[] bytes)
{
    public ConnectionTap Connection => connection;

    public ProtocolRequest Request => request;

    /// <summary>The request as failure points see it, even if a gate sees <see cref="ProtocolRequest.Passing"/>.</summary>
    public ProtocolRequest Sent { get => field ?? request; init; }

    public ProtocolResponse? Response { get; set; }

    /// <summary>What recordings keep of it; null when no recording or failure point was watching.</summary>
    public ObservedRequest? Observed { get; set; }

    /// <summary>What has not been delivered of the request.</summary>
    public byte[] RequestBytes { get; set; } = bytes;

    /// <summary>What has not been forwarded of the response.</summary>
    public ArrayBufferWriter<byte>? ResponseBytes { get; set; }

    /// <summary>Whether other requests may overtake it, and it may overtake them.</summary>
    public bool IsIndependent { get; init; }

    /// <summary>Whether the server has got the beginning of the request before its end had arrived.</summary>
    public bool WasBegun { get; init; }

    /// <summary>The database that it addresses; null when that is unknown.</summary>
    public string? Database { get; init; }

    /// <summary>The interceptor that has yet to see the request; null for none.</summary>
    public IRequestInterceptor? Interceptor { get; set; }

    /// <summary>Says what failure points do to the request; null if none has selected it.</summary>
    public Func<Interference?>? Decide { get; set; }

    /// <summary>Whether a failure point holds the request.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The error of a cancellation or a timeout that has come while a failure point held it; null for none.</summary>
    public ServerError? Cancellation { get; set; }

    /// <summary>Whether it comes from <see cref="IFailurePointReader.TakeEvents"/>, and not from the client.</summary>
    public bool IsEvent { get; init; }

    /// <summary>What a failure point sends to the server instead; null for the request itself.</summary>
    public ReadOnlyMemory<byte>? Substitute { get; set; }

    /// <summary>Whether the gate has seen the request.</summary>
    public bool WasOffered { get; set; }

    /// <summary>Whether the gate knows that the request waits behind another.</summary>
    public bool WasQueued { get; set; }

    public bool IsRequestHeld { get; set; }

    public bool IsDelivered { get; set; }

    public bool IsResponseHeld { get; set; }

    /// <summary>Whether the client has got the response.</summary>
    public bool IsForwarded { get; set; }

    /// <summary>Whether its response will not be recognized, because the connection has closed or has become unreadable.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>Whether the server is working on it.</summary>
    public bool IsInServer => IsDelivered && request.HasResponse && Response is null && !IsAbandoned;

    /// <summary>Whether it is known to have had an effect, or must be assumed to.</summary>
    public bool HasEffect => request.HasResponse ? Response is { HasEffect: true } : IsDelivered && request.MayHaveEffect;

    public void Abandon()
    {
        if (!IsAbandoned)
        {
            IsAbandoned = true;
            Observed?.IsAbandoned = true;
            connection.Gate?.OnAbandoned(this);
        }
    }

    public void ReleaseRequest()
    {
        IsRequestHeld = false;
        connection.Resume();
    }

    public void EndPause()
    {
        IsPaused = false;
        connection.Resume();
    }

    public void ReleaseResponse()
    {
        IsResponseHeld = false;
        connection.Resume();
    }
}
