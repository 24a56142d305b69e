namespace Armadillo.Testing.Protocols.Injection;

/// <summary>A protocol whose clients cancel a statement through a second connection, which <c>Fail.SlowStatement</c> needs.</summary>
public interface ICancellingProtocol : IWireProtocol
{
    /// <summary>The error with which a cancelled statement ends. The statements that it ignores are never made slow.</summary>
    ServerError CancellationError { get; }

    /// <summary>
    /// Returns what replaces a request that cancels the statement of another connection; <see langword="null"/> for any other request. The
    /// server has not got that statement, and might cancel a later one.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="reader">The reader of its connection.</param>
    /// <param name="waiting">The reader of the connection whose statement is held.</param>
    ErrorInjection? InterceptCancellation(ProtocolRequest request, ProtocolReader reader, ProtocolReader waiting);

    /// <summary>
    /// Returns an exchange that asks a session how long a statement may wait for a lock, and that its client does not see. Default:
    /// <see langword="null"/>, for a session that cannot be asked.
    /// </summary>
    /// <param name="site">The statement, which the server has not got.</param>
    /// <param name="limit">Is called with the timeout and its error, unless the session has none.</param>
    ErrorInjection? AskForLockTimeout(ErrorSite site, Action<TimeSpan, ServerError> limit) => null;
}
