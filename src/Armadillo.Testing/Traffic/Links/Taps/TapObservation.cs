using System.Collections.Immutable;
using System.Diagnostics;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>Sees the requests to some servers as they arrive, and cannot hold them. It is called on the loop.</summary>
internal interface IRequestObserver
{
    /// <summary>Returns whether it wants to see the requests through a port.</summary>
    bool Watches(LinkTarget target);

    /// <summary>Returns whether connections through a port must wait until their caller is known.</summary>
    bool NeedsCaller(LinkTarget target);

    void OnRequest(WireExchange exchange, ObservedRequest observed);
}

/// <summary>Shows the requests of one connection to observers, and adds their responses and transactions when these are known.</summary>
internal sealed class TapObservation
{
    private readonly RecentValues<ProtocolResponse> _responses = new();
    private ImmutableArray<IRequestObserver> _observers = [];
    private ObservedRequest? _last;
    private bool _lacksDetails;

    /// <summary>Null when the server was the last to send.</summary>
    private object? _openRoundTrip;

    private object _roundTripOfRequest = new();

    public bool HasObservers => !_observers.IsEmpty;

    public bool NeedsCaller { get; private set; }

    /// <summary>Null outside of a transaction.</summary>
    public ConnectionTransaction? Transaction { get; private set; }

    public void SetObservers(ImmutableArray<IRequestObserver> observers, LinkTarget target)
    {
        _observers = observers.RemoveAll(observer => !observer.Watches(target));
        NeedsCaller = _observers.Any(observer => observer.NeedsCaller(target));
    }

    /// <summary>Notes that the reader has just begun to keep details.</summary>
    /// <param name="isWithinRequest">Whether it has read a part of a request without them.</param>
    public void Restart(bool isWithinRequest) => _lacksDetails = isWithinRequest;

    /// <summary>The first byte decides, because a long request may overlap with the response to the one before it.</summary>
    public void OnRequestBegun() => _roundTripOfRequest = _openRoundTrip ??= new object();

    public void OnServerData() => _openRoundTrip = null;

    /// <param name="exchange">The request as gates and failure points see it.</param>
    /// <param name="request">The request as the reader has returned it.</param>
    /// <param name="size">The number of its bytes.</param>
    public void OnRequest(WireExchange exchange, ProtocolRequest request, long size)
    {
        var isWatched = exchange.Interceptor is not null || (HasObservers && !_lacksDetails);
        _lacksDetails = false;
        if (request == ProtocolRequest.Passing)
        {
            return;
        }

        if (!isWatched)
        {
            _last = null;
            return;
        }

        var observed = new ObservedRequest(exchange.Connection.Target.Server, exchange.Database, request.CopyForRecording(), size)
        {
            RoundTrip = request.HasResponse || request.IsDeferred ? _roundTripOfRequest : new object(),
            MayBePipelined = exchange.Connection.Target.Protocol is { ClientsPipeline: true },
            Transaction = Transaction,
            ContinuesTransaction = Transaction is not null,
        };
        if (_last is not null && (_last.Request.IsDeferred || request.CarriesImportData))
        {
            observed.Previous = _last;
            _last.Next = observed;
        }

        _last = exchange.Observed = observed;
        foreach (var observer in _observers)
        {
            observer.OnRequest(exchange, observed);
        }
    }

    public void OnResponse(ObservedRequest? observed, ProtocolResponse response)
    {
        var wasOpen = Transaction is not null;
        if (response is { IsInTransaction: true, AsksForData: false })
        {
            Transaction ??= new ConnectionTransaction();
        }

        if (observed is not null)
        {
            observed.Transaction = Transaction;
            observed.ContinuesTransaction = wasOpen;
            observed.ResponseTimestamp = Stopwatch.GetTimestamp();
            observed.Response = _responses.Share(response);
        }

        if (!response.IsInTransaction)
        {
            EndTransaction();
        }
    }

    public void EndTransaction()
    {
        Transaction?.HasEnded = true;
        Transaction = null;
    }
}
