using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Links;

/// <summary>Sees the requests to some servers just before they are delivered, for failure points. It is called on the loop.</summary>
internal interface IRequestInterceptor
{
    /// <summary>Returns whether it wants to see the requests through a port.</summary>
    bool Watches(LinkTarget target);

    /// <summary>Returns whether it also wants to see <see cref="IFailurePointReader.TakeEvents"/> for a database behind a port.</summary>
    bool WatchesEvents(LinkTarget target, string? database);

    /// <summary>
    /// Returns null for a request that it leaves alone. Otherwise the result is called when the server has responded to all earlier
    /// requests of the connection, and again after each pause. It returns null to let the request pass.
    /// </summary>
    Func<Interference?>? Intercept(WireExchange exchange);
}

/// <summary>What a failure point does to a request.</summary>
internal abstract record Interference
{
    /// <summary>Holds the request, and all later ones of its connection, until <see cref="WireExchange.EndPause"/>.</summary>
    /// <param name="Question">What the server is asked meanwhile, on the same connection; null for nothing.</param>
    public sealed record Pause(Error? Question = null) : Interference;

    /// <summary>Resets the connection in place of delivering the request.</summary>
    public sealed record Disconnect : Interference;

    /// <summary>Delivers the request, and resets the connection in place of forwarding the response.</summary>
    /// <param name="OnEnded">Is told whether the server has finished the request, or the connection has ended before.</param>
    public sealed record LoseResponse(Action<bool> OnEnded) : Interference;

    /// <summary>Delivers a substitute, and rewrites the response.</summary>
    /// <param name="Injection">Does that.</param>
    /// <param name="OnEnded">Is called once, with the exception of the injection if it has thrown one.</param>
    public sealed record Error(ErrorInjection Injection, Action<Exception?> OnEnded) : Interference;
}
