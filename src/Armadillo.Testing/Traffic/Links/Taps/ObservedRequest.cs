using System.Diagnostics;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>A request with its outcome, and without the buffers of its connection. Only the loop changes it.</summary>
internal sealed class ObservedRequest(string server, string? database, ProtocolRequest request, long size)
{
    public string Server => server;

    /// <inheritdoc cref="WireExchange.Database"/>
    public string? Database => database;

    public ProtocolRequest Request => request;

    /// <summary>The number of its bytes.</summary>
    public long Size => size;

    public long ArrivalTimestamp { get; } = Stopwatch.GetTimestamp();

    /// <summary>The same for the requests that a client has begun to send before anything more came from the server.</summary>
    public required object RoundTrip { get; init; }

    /// <inheritdoc cref="IWireProtocol.ClientsPipeline"/>
    public bool MayBePipelined { get; init; }

    /// <summary>Identifies its transaction, if requests or responses name that; otherwise null.</summary>
    public object? NamedTransaction => request.TransactionKey ?? request.TransactionId ?? Response?.TransactionId;

    public ProtocolResponse? Response { get; set; }

    public long ResponseTimestamp { get; set; }

    /// <summary>Whether its connection has closed or become unreadable before the client got a response.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>The transaction that its connection was in before or afterwards; null for none.</summary>
    public ConnectionTransaction? Transaction { get; set; }

    /// <summary>Whether that transaction was open before.</summary>
    public bool ContinuesTransaction { get; set; }

    /// <summary>Whether only the response to a later request tells the outcome of its statements.</summary>
    public bool IsDeferred => request.IsDeferred || Response is { AsksForData: true };

    /// <summary>The deferred request that came just before it; null for none.</summary>
    public ObservedRequest? Previous { get; set; }

    /// <summary>For a deferred request, the one after it; null until that has arrived.</summary>
    public ObservedRequest? Next { get; set; }
}

/// <summary>The time for which the responses on a connection report an open transaction.</summary>
internal sealed class ConnectionTransaction
{
    public bool HasEnded { get; set; }

    /// <summary>Whether the client has closed the connection, so that the server is about to end the transaction.</summary>
    public bool IsAbandoned { get; set; }
}
