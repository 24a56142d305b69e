using System.Buffers;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>
/// Carries out what failure points do to the requests of one connection. It acts on one request at a time, and only when the server has
/// nothing else to respond to, so the next bytes from the server always belong to that request.
/// </summary>
internal sealed class TapInterference
{
    /// <summary>Only a request for the data of an import is forwarded after all, and that is short.</summary>
    private const int MaxWithheldBytes = 1024 * 1024;

    private Interference.Error? _error;
    private Interference.LoseResponse? _loss;
    private ArrayBufferWriter<byte>? _withheld;

    /// <summary>
    /// Whether the server has asked for the data of the request whose response is lost, so that one more request must pass.
    /// </summary>
    private bool _awaitsData;

    private bool _awaitsServerEnd;
    private ReadOnlyMemory<byte> _question;

    /// <summary>What must happen to the connection as soon as the bytes so far have been forwarded.</summary>
    public ConnectionEnding Ending { get; set; }

    public bool IsRewriting => _error is not null;

    /// <summary>Whether the injection may send requests of its own, so that no byte of the client may come in between.</summary>
    public bool HoldsLaterRequests => _error is { Injection.HoldsLaterRequests: true };

    /// <summary>Whether the client gets nothing of what the server sends.</summary>
    public bool WithholdsResponse => _loss is not null && !_awaitsData;

    /// <summary>
    /// Returns whether a request may be delivered now. Its <see cref="WireExchange.Substitute"/> is set if it is to fail.
    /// </summary>
    /// <param name="exchange">The request.</param>
    /// <param name="isSettled">Whether the server has responded to all earlier requests.</param>
    public bool Admits(WireExchange exchange, bool isSettled)
    {
        if (exchange.IsPaused || Ending != ConnectionEnding.None || _awaitsServerEnd || HoldsLaterRequests)
        {
            return false;
        }

        if (_loss is not null)
        {
            return AdmitsDuringLoss(exchange);
        }

        if (exchange.Decide is not { } decide)
        {
            return true;
        }

        return isSettled && !IsRewriting && Begin(decide(), exchange);
    }

    /// <summary>Returns what the server gets while the request that was just refused admission is held.</summary>
    public ReadOnlySpan<byte> TakeQuestion()
    {
        var question = _question;
        _question = default;
        return question.Span;
    }

    /// <summary>Returns what the client gets for some bytes of the server.</summary>
    /// <param name="data">The bytes; none right after the substitute has been delivered.</param>
    /// <param name="toServer">Takes further requests.</param>
    public ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> data, IBufferWriter<byte> toServer)
    {
        var injection = _error!.Injection;
        var toClient = new ArrayBufferWriter<byte>();
        try
        {
            if (!injection.TryRewrite(ref data, toClient, toServer))
            {
                return toClient.WrittenSpan;
            }
        }
        catch (Exception e)
        {
            // A defect of a kit must fail the test, and not end the thread of all links.
            Ending = ConnectionEnding.Reset;
            EndError(e);
            return [];
        }

        EndError(failure: null);
        if (injection is { EndsConnection: true, WasInjected: true })
        {
            Ending = ConnectionEnding.Close;
        }
        else
        {
            toClient.Write(data);
        }

        return toClient.WrittenSpan;
    }

    /// <summary>Takes bytes of the response that is lost.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="response">The response, if they complete it.</param>
    /// <returns>What the client gets nevertheless.</returns>
    public ReadOnlySpan<byte> Withhold(ReadOnlySpan<byte> bytes, ProtocolResponse? response)
    {
        _withheld ??= new ArrayBufferWriter<byte>();
        if (_withheld.WrittenCount < MaxWithheldBytes)
        {
            _withheld.Write(bytes);
        }

        if (response is { AsksForData: true } && _withheld.WrittenCount < MaxWithheldBytes)
        {
            var request = _withheld.WrittenSpan;
            (_awaitsData, _withheld) = (true, null);
            return request;
        }

        if (response is not null && !_awaitsServerEnd)
        {
            Ending = ConnectionEnding.Reset;
            EndLoss(hasServerFinished: true);
        }

        return [];
    }

    /// <summary>Notes that the server will send nothing more.</summary>
    public void OnServerEnded()
    {
        if (_loss is not null)
        {
            Ending = ConnectionEnding.Reset;
            EndLoss(hasServerFinished: _awaitsServerEnd);
        }

        EndError(failure: null);
    }

    public void OnClosed()
    {
        EndLoss(hasServerFinished: false);
        EndError(failure: null);
    }

    private bool Begin(Interference? interference, WireExchange exchange)
    {
        switch (interference)
        {
            case Interference.Pause pause:
                _error = pause.Question;
                _question = pause.Question?.Injection.Substitute ?? default;
                exchange.IsPaused = true;
                return false;
            case Interference.Disconnect:
                Ending = ConnectionEnding.Reset;
                return false;
            case Interference.LoseResponse loss:
                _loss = loss;
                if (!exchange.Request.HasResponse)
                {
                    // Nothing but the end of its connection shows that the server has read such a request.
                    _awaitsServerEnd = true;
                    Ending = ConnectionEnding.Drain;
                }

                return true;
            case Interference.Error error:
                _error = error;
                exchange.Substitute = error.Injection.Substitute;
                return true;
            default:
                return true;
        }
    }

    /// <summary>
    /// The server may need more than the request to respond, such as a body that was announced, or the data of an import.
    /// </summary>
    private bool AdmitsDuringLoss(WireExchange exchange)
    {
        if (exchange.Request == ProtocolRequest.Passing)
        {
            return true;
        }

        var isData = _awaitsData;
        _awaitsData = false;
        return isData;
    }

    private void EndError(Exception? failure)
    {
        _error?.OnEnded(failure);
        _error = null;
    }

    private void EndLoss(bool hasServerFinished)
    {
        _loss?.OnEnded(hasServerFinished);
        _loss = null;
    }
}

/// <summary>How a failure point ends a connection.</summary>
internal enum ConnectionEnding
{
    None,

    /// <summary>Both ends see a reset.</summary>
    Reset,

    /// <summary>Both ends see the end of the stream.</summary>
    Close,

    /// <summary>The server sees the end of the stream, and the client a reset when the server has closed its end.</summary>
    Drain,
}
