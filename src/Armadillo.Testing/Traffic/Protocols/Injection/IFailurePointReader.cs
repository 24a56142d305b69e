namespace Armadillo.Testing.Protocols.Injection;

/// <summary>What a <see cref="ProtocolReader"/> can add for failure points. A reader without it supports points of whole servers.</summary>
public interface IFailurePointReader
{
    /// <summary>The database of the request that was read last; <see langword="null"/> when it is unknown.</summary>
    string? Database { get; }

    /// <summary>Whether only a part of the server's last message has arrived. A point waits for the rest. Default: no.</summary>
    bool IsWithinResponse => false;

    /// <summary>
    /// Whether an injected error has lasting consequences. Then <see cref="Amend"/> gets whole requests even without a point, and
    /// <see cref="AmendResponse"/> is called. Default: no.
    /// </summary>
    bool AmendsTraffic => false;

    /// <summary>
    /// Returns the bytes that the server gets for a request. A reader adds what the server has missed, because an injected error has
    /// replaced an earlier request. Default: the same bytes.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="bytes">All bytes of the request.</param>
    byte[] Amend(ProtocolRequest request, byte[] bytes) => bytes;

    /// <summary>
    /// Returns the states in which the server may now send an error unasked, such as a delivery that awaits its acknowledgement. Each is
    /// returned once, as a request without bytes and without a response. Only errors with <see cref="ServerError.ComesUnasked"/> see them.
    /// Default: none.
    /// </summary>
    IReadOnlyList<ProtocolRequest> TakeEvents() => [];

    /// <summary>Returns what the client and this reader get for some bytes of the server. Default: the same bytes.</summary>
    /// <param name="data">Any slice of the server's stream.</param>
    ReadOnlySpan<byte> AmendResponse(ReadOnlySpan<byte> data) => data;
}
