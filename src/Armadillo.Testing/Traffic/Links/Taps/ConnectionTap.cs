using System.Buffers;
using System.Collections.Immutable;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Links;

/// <summary>
/// Reads the traffic of one connection on its way into the pipes. Without a gate, it forwards every byte at once. With a gate, it forwards
/// whole requests and responses, when the gate lets them pass. The client always gets its responses in the order of its requests.
/// Failure points come after the gate, so it sees an injected error as the response of the server.
/// </summary>
/// <remarks>This class drives the two directions, and handles what concerns both: pauses, endings, and a reader that fails.</remarks>
internal sealed class ConnectionTap
{
    /// <summary>An incomplete request or response is forwarded when it has this size.</summary>
    private const int MaxIncompleteBytes = 1024 * 1024;

    /// <summary>A sender that pauses within a request or response may be waiting for something that its reader does not know of.</summary>
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(1);

    private readonly ITapOwner _owner;
    private readonly TapInterference _interference = new();
    private readonly TapRequests _requests;
    private readonly TapResponses _responses;
    private IDisposable? _pauseTimer;

    public ConnectionTap(LinkTarget target, ProtocolReader reader, ITapOwner owner)
    {
        Target = target;
        Reader = reader;
        _owner = owner;
        _responses = new TapResponses(this, _interference);
        _requests = new TapRequests(this, _interference, _responses);
    }

    public LinkTarget Target { get; }

    public ProtocolReader Reader { get; private set; }

    public IWireGate? Gate { get; private set; }

    public TapObservation Observation { get; } = new();

    /// <summary>Who has opened the connection; null while no gate or observer has asked.</summary>
    public LinkCaller? Caller { get; set; }

    public bool NeedsCaller => Caller is null && (Observation.NeedsCaller || Gate?.NeedsCaller(Target) == true);

    /// <summary>Whether the server has accepted the connection. The link accepts it even while the server is down.</summary>
    public bool HasReachedServer { get; set; }

    /// <summary>Why the connection cannot be read; null while it can.</summary>
    public string? UnreadableReason { get; private set; }

    /// <summary>Whether a transaction is open and has read or written something.</summary>
    public bool HasOpenWork => _responses.HasOpenWork;

    /// <summary>Whether nothing is forwarded any more. Such a connection can only be broken.</summary>
    public bool IsFrozen { get; private set; }

    /// <summary>Whether a sender has paused for so long that an incomplete request or response must be forwarded.</summary>
    public bool IsPauseOver { get; private set; }

    public int ConsumerCount => Reader.ConsumerCount;

    /// <summary>The oldest request that the server is working on.</summary>
    public WireExchange? Pending => _responses.Pending;

    /// <summary>Whether a complete request is waiting in the link, for example at a failure point.</summary>
    public bool HoldsRequest => _requests.Undelivered.Count > 0;

    public bool WantsRequests => !IsFrozen && _requests.WantsData;

    /// <summary>The number of recordings for which the responses stay in the socket.</summary>
    public int ResponseHoldCount { get; set; }

    public bool WantsResponses => !IsFrozen && ResponseHoldCount == 0 && _responses.WantsData;

    private IEnumerable<WireExchange> Unfinished => _requests.Undelivered.Concat(_responses.Unforwarded);

    /// <summary>Replaces the gate. What the previous one holds is released, and a frozen connection is broken.</summary>
    public void SetGate(IWireGate? gate)
    {
        Gate = gate;
        UpdateReader();
        if (IsFrozen)
        {
            Break();
            return;
        }

        foreach (var exchange in Unfinished)
        {
            (exchange.IsRequestHeld, exchange.IsResponseHeld) = (false, false);
        }

        Pump();
    }

    /// <summary>Shows the requests that begin from now on to another interceptor, or to none.</summary>
    public void SetInterceptor(IRequestInterceptor? interceptor)
    {
        if (interceptor != _requests.Interceptor)
        {
            _requests.SetInterceptor(interceptor);
            UpdateReader();
            Pump();
        }
        else if (Reader is IFailurePointReader reader && interceptor?.WatchesEvents(Target, reader.Database) == true)
        {
            Pump();
        }
    }

    /// <summary>Shows the requests that begin from now on to those of the observers that watch its port.</summary>
    public void SetObservers(ImmutableArray<IRequestObserver> observers)
    {
        Observation.SetObservers(observers, Target);
        UpdateReader();
    }

    /// <summary>Takes what has arrived from one end.</summary>
    public void Add(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        IsPauseOver = false;
        if (kind != LinkChunkKind.Data && direction == LinkDirections.Requests)
        {
            _requests.Output.End(kind);
            _responses.ReportFarewell();
            Observation.Transaction?.IsAbandoned = true;
            foreach (var exchange in Unfinished)
            {
                exchange.Observed?.IsAbandoned = true;
            }
        }
        else if (kind != LinkChunkKind.Data)
        {
            _responses.Output.End(kind);
            _interference.OnServerEnded();
            _responses.AbandonUnanswered();
        }
        else if (direction == LinkDirections.Responses)
        {
            ReadFromServer(data);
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
        _owner.Advance();
    }

    /// <summary>Forwards a held request without the bytes that commit it. The gate must not call this from one of its callbacks.</summary>
    public void ForwardUncommitted(WireExchange exchange)
    {
        if (!IsFrozen && _requests.TryDeliverUncommitted(exchange))
        {
            Resume();
        }
    }

    public void Freeze() => IsFrozen = true;

    /// <summary>Resets the connection at both ends. The gate must not call this from one of its callbacks.</summary>
    public void Break() => _owner.Break();

    public void OnClosed()
    {
        IsFrozen = true;
        _pauseTimer?.Dispose();
        _interference.OnClosed();
        Observation.EndTransaction();
        foreach (var exchange in Unfinished)
        {
            exchange.Abandon();
        }
    }

    /// <summary>Reads what a failure point makes of some bytes of the server.</summary>
    public void ReadRewritten(ReadOnlySpan<byte> data) =>
        Read(LinkDirections.Responses, _interference.Rewrite(data, _requests.Output.Bytes));

    /// <summary>Returns whether the beginning of a request or response is held until its end has arrived.</summary>
    public bool WaitsForRest(ArrayBufferWriter<byte> bytes) => Gate is not null && !IsPauseOver && bytes.WrittenCount < MaxIncompleteBytes;

    /// <summary>Goes on without the reader, which has thrown an exception.</summary>
    public void GiveUp(Exception failure) =>
        GiveUp(failure is InvalidDataException ? failure.Message : $"its reader has failed with {failure.GetType().Name}");

    private void GiveUp(string reason)
    {
        UnreadableReason ??= reason;
        Reader.DeclarationListener?.OnUnreadable();
        Reader = new OpaqueReader();
        _responses.HasOpenWork = false;
        Observation.EndTransaction();
        _requests.AbandonUndelivered();
        _responses.AbandonUnanswered();
    }

    private void UpdateReader()
    {
        var hadDetails = Reader.NeedsDetails;
        Reader.NeedsWholeRequests = _requests.Interceptor is not null;
        Reader.NeedsFootprints = Gate is not null || Reader.NeedsWholeRequests;
        Reader.NeedsDetails = Reader.NeedsFootprints || Observation.HasObservers;
        if (!hadDetails && Reader.NeedsDetails)
        {
            Observation.Restart(_requests.IsWithinRequest);
        }
    }

    private void ReadFromServer(ReadOnlySpan<byte> data)
    {
        try
        {
            data = Reader is IFailurePointReader { AmendsTraffic: true } reader ? reader.AmendResponse(data) : data;
        }
        catch (Exception)
        {
            // A defect of a kit must not end the thread of all links.
            _interference.Ending = ConnectionEnding.Reset;
            return;
        }

        if (_interference.IsRewriting)
        {
            ReadRewritten(data);
        }
        else
        {
            Read(LinkDirections.Responses, data);
        }
    }

    private void Read(LinkDirections direction, ReadOnlySpan<byte> data)
    {
        var hasAdvanced = true;
        while (!data.IsEmpty && !IsFrozen && _interference.Ending != ConnectionEnding.Reset)
        {
            var count = direction == LinkDirections.Requests ? _requests.Read(data) : _responses.Read(data);
            if (count == 0 && !hasAdvanced)
            {
                GiveUp("its reader makes no progress");
            }

            hasAdvanced = count > 0;
            data = data[count..];
        }

        if (_responses.HasLostItsPlace)
        {
            GiveUp("its responses are not recognized");
        }
    }

    private void Pump()
    {
        _requests.Deliver();
        if (_interference.Ending is ConnectionEnding.Close or ConnectionEnding.Drain)
        {
            EndStreams();
        }

        var isWithinRequest = !IsFrozen && !_requests.TryDeliverIncomplete();
        var isWithinResponse = !IsFrozen && !_responses.TryForward();
        _requests.Output.Flush(_owner);
        _responses.Output.Flush(_owner);
        if (_interference.Ending == ConnectionEnding.Reset)
        {
            Break();
        }

        if (!IsFrozen)
        {
            ForwardEndings();
        }

        _pauseTimer?.Dispose();
        _pauseTimer = isWithinRequest || isWithinResponse ? _owner.StartTimer(_maxPause, EndPause) : null;
    }

    /// <summary>Lets the server, and perhaps the client, see a normal end after what it has got so far.</summary>
    private void EndStreams()
    {
        _requests.Discard();
        _requests.Output.End(LinkChunkKind.End);
        if (_interference.Ending == ConnectionEnding.Close)
        {
            _responses.Output.End(LinkChunkKind.End);
            _responses.AbandonUnanswered();
        }

        _interference.Ending = ConnectionEnding.None;
    }

    private void EndPause()
    {
        IsPauseOver = true;
        Resume();
    }

    /// <summary>An end of the stream comes after everything that was sent before it.</summary>
    private void ForwardEndings()
    {
        if (_requests.Undelivered.Count == 0)
        {
            _requests.Output.ForwardEnding(_owner);
        }

        if (!_responses.HoldsBytes)
        {
            _responses.Output.ForwardEnding(_owner);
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
