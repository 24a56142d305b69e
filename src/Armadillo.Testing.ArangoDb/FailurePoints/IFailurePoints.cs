using System.Runtime.CompilerServices;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// Sets and clears failure points. Those at requests work with any build. The named switches inside the servers need one that was made with
/// <c>USE_FAILURE_TESTS</c>. Disposing the handle of a point clears it. With the assembly attribute of the test framework's package, the
/// remaining ones are cleared after the test.
/// </summary>
/// <remarks>
/// <para>
/// The server accepts unknown names without an error and does not report whether a named point was hit. Source:
/// <c>/_admin/debug/failat</c> of arangod 3.12. On the emulator, a name that would have no effect fails the test.
/// </para>
/// <para>
/// A point that a fixture or the one-time set-up of a class sets holds for each of their tests, and for no other. It is turned off while
/// the library cleans up between them. Such tests do not run in parallel.
/// </para>
/// <para>
/// On other builds there are no named points to clear or to reset. The other methods for them throw a
/// <see cref="FailurePointException"/>, which skips the test unless it is caught.
/// </para>
/// </remarks>
[ExclusiveAccess]
public interface IFailurePoints
{
    /// <summary>
    /// Sets a failure point at some requests of clients, on all coordinators, single servers or, in an agency, agents. A driver hits it if
    /// the test class asks for this interface in its constructor. A point that is never hit fails the test.
    /// </summary>
    /// <param name="requests">The requests, for example <c>Requests.Writing("orders")</c>.</param>
    /// <param name="fail">
    /// One of the <see cref="ArangoErrors"/>, or <c>Fail.Delay</c>, <c>Pause</c>, <c>Disconnect</c>, <c>LoseResponse</c> or <c>Crash</c>.
    /// </param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The handle that counts its hits and clears it.</returns>
    /// <inheritdoc cref="FailurePointSet.SetAsync(Requests, Fail, CancellationToken)" path="/exception"/>
    [OverloadResolutionPriority(-1)]
    Task<ActiveFailurePoint> SetAsync(Requests requests, Fail fail, CancellationToken cancellationToken = default);

    /// <summary>Whether the servers were built with named failure points.</summary>
    /// <exception cref="ArangoRequestException">No server responds.</exception>
    Task<bool> AreAvailableAsync(CancellationToken cancellationToken = default);

    /// <summary>Sets a named failure point on the selected servers. If that fails on one of them, it is cleared on the others.</summary>
    /// <param name="servers">Servers: one, a role, a list such as <c>cluster.DbServers</c>, or any <see cref="ServerSelection"/>.</param>
    /// <param name="name">The name in the server's code, for example <c>RocksDBCollection::insertFail1Always</c>.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <returns>The handle that clears it.</returns>
    /// <exception cref="ArgumentException">The name is empty, or no server is selected; the message lists the candidates.</exception>
    /// <exception cref="FailurePointException">
    /// The build has no failure points, a server refused, or the emulator has no such point for the roles of these servers.
    /// </exception>
    /// <exception cref="ArangoRequestException">A server did not respond.</exception>
    Task<FailurePoint> SetAsync(ServerSelection servers, string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SetAsync(ServerSelection, string, CancellationToken)"/>
    Task<FailurePoint> SetAsync(IReadOnlyList<ArangoServer> servers, string name, CancellationToken cancellationToken = default);

    /// <summary>Returns the sorted names of all failure points that are set on a server.</summary>
    /// <exception cref="FailurePointException">The build has no failure points, or the server refused.</exception>
    /// <exception cref="ArangoRequestException">The server did not respond.</exception>
    Task<IReadOnlyList<string>> ListAsync(ArangoServer server, CancellationToken cancellationToken = default);

    /// <summary>
    /// Clears all named failure points of the selected servers, whoever set them; on a running deployment, only those that were set through
    /// this object. Servers that do not run are skipped. Without a selection, it also clears the points at requests that this object has
    /// set.
    /// </summary>
    /// <param name="servers">Servers. Default: all.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="FailurePointException">A server refused.</exception>
    /// <exception cref="ArangoRequestException">A server did not respond.</exception>
    Task ClearAsync(ServerSelection? servers = null, CancellationToken cancellationToken = default);

    /// <summary>Resets the server's race controller, which makes threads wait for each other at named places. Maintainer builds only.</summary>
    /// <param name="servers">Servers. Default: all.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <exception cref="FailurePointException">A server refused.</exception>
    /// <exception cref="ArangoRequestException">A server did not respond.</exception>
    Task ResetRaceControlAsync(ServerSelection? servers = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Makes a server crash. The exit is expected, so waits and tests continue. A release build gets SIGKILL from outside.
    /// </summary>
    /// <returns>The crash report of the exit.</returns>
    /// <exception cref="FailurePointException">The server refused.</exception>
    /// <exception cref="TimeoutException">The process still runs.</exception>
    Task<CrashReport> CrashAsync(ArangoServer server, CancellationToken cancellationToken = default);
}
