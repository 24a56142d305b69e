namespace Armadillo.Testing.Protocols.Injection;

/// <summary>
/// An error that a failure point can inject into the protocol of a server. A kit derives from it, and offers its errors to tests through
/// <c>Fail.With</c>. The synchronous methods run on the thread of the links, and must not block.
/// </summary>
/// <param name="name">What messages call the error, for example <c>deadlock</c>.</param>
public abstract class ServerError(string name)
{
    /// <summary>The kind of server that has this error, for messages.</summary>
    public abstract string ServerKind { get; }

    /// <summary>The logins or pings that the server refuses with this error, and that <c>Requests.Any</c> selects. Default: none.</summary>
    public StatementRoles RefusedRoles { get; init; }

    /// <summary>Whether the server sends it unasked, so that it needs <see cref="IFailurePointReader.TakeEvents"/>. Default: no.</summary>
    public virtual bool ComesUnasked => false;

    /// <summary>Returns the same error after the first rows of a result; by default <see langword="null"/>, for impossible.</summary>
    /// <param name="count">The number of rows that the client gets.</param>
    public virtual ServerError? AfterRows(int count) => null;

    /// <summary>Asks a running server what the error needs to know, when a point is set. Default: nothing.</summary>
    /// <param name="protocol">The protocol of the server, which can keep the result.</param>
    /// <param name="endpoint">The address of the server itself, not that of its link.</param>
    /// <param name="access">The user, the password and the like, as the instance has them.</param>
    /// <param name="cancellationToken">Is cancelled when the server takes too long. The point is set nevertheless.</param>
    /// <exception cref="TestSkippedException">The running version of the server never raises this error.</exception>
    public virtual Task PrepareAsync(
        IWireProtocol protocol, Uri endpoint, IReadOnlyDictionary<string, string> access, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Returns whether a server with a protocol has this error.</summary>
    /// <param name="protocol">The protocol; <see langword="null"/> for a server without a kit, which is taken to speak HTTP.</param>
    public abstract bool BelongsTo(IWireProtocol? protocol);

    /// <summary>
    /// Returns why the server would never respond to a statement with this error; <see langword="null"/> if it might, which is the default.
    /// The point then ignores the statement.
    /// </summary>
    /// <param name="site">The statement.</param>
    public virtual string? FindReasonToIgnore(ErrorSite site) => null;

    /// <summary>Returns whether the server goes on with the other statements of the request after this error. Default: no.</summary>
    /// <param name="site">The first statement that fails.</param>
    public virtual bool FailsStatementsSeparately(ErrorSite site) => false;

    /// <summary>Returns how the request fails, so that it leaves what the server's own error would leave.</summary>
    /// <param name="site">The statements that fail.</param>
    /// <exception cref="NotSupportedException">That is not possible. The request passes, and the test fails with the message.</exception>
    public abstract ErrorInjection Inject(ErrorSite site);

    /// <inheritdoc/>
    public override string ToString() => name;
}
