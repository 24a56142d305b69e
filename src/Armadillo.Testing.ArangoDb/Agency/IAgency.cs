using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// Reads and writes a JSON tree. Requests go to the leading agent and are retried for up to 30 s while there is none. All calls throw
/// <see cref="AgencyException"/> when the agency refuses or does not respond in time, and <see cref="InstanceCrashedException"/> when an
/// instance of the topology crashed.
/// </summary>
public interface IAgencyStore
{
    /// <summary>Reads a path. Keys that begin with a dot are shown only when asked for by name.</summary>
    /// <param name="path">For example <c>AgencyPath.Plan / "DBServers"</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The value at the path; <see langword="null"/> when there is none.</returns>
    Task<JsonNode?> ReadAsync(AgencyPath path, CancellationToken cancellationToken = default);

    /// <summary>Reads several paths atomically.</summary>
    Task<IReadOnlyList<JsonNode?>> ReadAsync(IReadOnlyList<AgencyPath> paths, CancellationToken cancellationToken = default);

    /// <summary>Applies all operations, or none when a precondition does not hold.</summary>
    /// <param name="operations">For example <c>[path.Set("new"), list.Push(1)]</c>; one for each path.</param>
    /// <param name="preconditions">For example <c>[path.Is("old")]</c>. Default: none.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>Whether they were applied.</returns>
    Task<bool> WriteAsync(IReadOnlyList<AgencyOperation> operations, IReadOnlyList<AgencyPrecondition>? preconditions = null, CancellationToken cancellationToken = default);

    /// <summary>Sets a path to a value.</summary>
    Task SetAsync(AgencyPath path, JsonNode? value, CancellationToken cancellationToken = default) => WriteAsync([path.Set(value)], null, cancellationToken);

    /// <summary>Removes a path; nothing happens when it is absent.</summary>
    Task DeleteAsync(AgencyPath path, CancellationToken cancellationToken = default) => WriteAsync([path.Delete()], null, cancellationToken);
}

/// <summary>
/// The agency of a topology (arangod 3.12, /_api/agency). Each write is applied at most once, whatever happens to the agents meanwhile.
/// Writes below <see cref="AgencyPath.Plan"/>, <see cref="AgencyPath.Current"/> and <see cref="AgencyPath.Target"/> also increment the
/// <c>Version</c> there, so that the servers notice them.
/// </summary>
/// <remarks>
/// If the response to a write is lost, the client prevents the write from being applied late, and resends it only if it is missing from the
/// agency's log. The IDs of such writes are stored in <c>arango/.armadillo</c>. Retries end at the test's deadline.
/// </remarks>
[ExclusiveAccess]
public interface IAgency : IAgencyStore
{
    /// <summary>
    /// The leader's volatile store: heartbeats and the latest health. It is lost when the leader changes. A write whose response is lost is
    /// not repeated.
    /// </summary>
    IAgencyStore Transient { get; }

    /// <summary>Writes and reads atomically. When a precondition does not hold, this shows the values that prevented the write.</summary>
    /// <param name="operations">As for <see cref="IAgencyStore.WriteAsync"/>.</param>
    /// <param name="preconditions">As for <see cref="IAgencyStore.WriteAsync"/>; may be empty.</param>
    /// <param name="paths">What to read.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    Task<AgencyTransactionResult> TransactAsync(
        IReadOnlyList<AgencyOperation> operations, IReadOnlyList<AgencyPrecondition> preconditions, IReadOnlyList<AgencyPath> paths, CancellationToken cancellationToken = default);

    /// <summary>
    /// Sends several transactions in one request. The agency tries them in this order, without those of other clients in between; one that
    /// is not applied does not prevent the others.
    /// </summary>
    /// <param name="transactions">For example <c>[new([path.Set(1)]), new([path.Set(2)], path.Is(1))]</c>.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>For each whether it was applied; <see langword="false"/> when one of its preconditions did not hold.</returns>
    Task<IReadOnlyList<bool>> TransactAsync(IReadOnlyList<AgencyTransaction> transactions, CancellationToken cancellationToken = default);

    /// <summary>Changes a value by compare-and-swap: reads it and writes the new one. Starts again when another client was faster.</summary>
    /// <param name="path">The path of the value.</param>
    /// <param name="change">Gets the value, <see langword="null"/> when there is none, and returns the new one, <see langword="null"/> to remove it. Called for each attempt.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The new value.</returns>
    /// <exception cref="AgencyException">Other clients were faster for 30 s.</exception>
    Task<JsonNode?> UpdateAsync(AgencyPath path, Func<JsonNode?, JsonNode?> change, CancellationToken cancellationToken = default);

    /// <summary>Reserves ids that no server of the cluster uses, for example for jobs and replicated logs.</summary>
    /// <returns>The first one; the others follow.</returns>
    Task<long> ReserveIdsAsync(int count = 1, CancellationToken cancellationToken = default);

    /// <summary>Checks the outcome of a write with an unknown result (<see cref="AgencyException.UnconfirmedWriteId"/>). If it has not been applied by now, it never will be.</summary>
    /// <returns>Whether it was applied.</returns>
    Task<bool> InquireAsync(string writeId, CancellationToken cancellationToken = default);

    /// <summary>Yields the value at a path, then each change of it: in the order of the agency's log, each exactly once, whichever agent leads.</summary>
    IAsyncEnumerable<AgencyChange> WatchAsync(AgencyPath path, CancellationToken cancellationToken = default);

    /// <summary>Waits until the value at a path meets a condition. Sees every change, however brief.</summary>
    /// <param name="path">The path of the value.</param>
    /// <param name="predicate">Gets the value, <see langword="null"/> when there is none.</param>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="condition">The condition in words. Default: the source text of <paramref name="predicate"/>.</param>
    /// <returns>The value that met the condition.</returns>
    /// <exception cref="WaitTimeoutException">The condition was not met in time. The message contains the last value.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    Task<JsonNode?> WaitForAsync(
        AgencyPath path, Func<JsonNode?, bool> predicate, TimeSpan? timeout = null, CancellationToken cancellationToken = default, [CallerArgumentExpression(nameof(predicate))] string condition = "");

    /// <summary>Waits until a callback finds no problem with the value at a path. Sees every change, however brief.</summary>
    /// <param name="path">The path of the value.</param>
    /// <param name="findProblem">Returns what is wrong with the value, <see langword="null"/> for nothing. The last reason is part of the exception.</param>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <inheritdoc cref="WaitForAsync(AgencyPath, Func{JsonNode?, bool}, TimeSpan?, CancellationToken, string)"
    ///     path="/*[self::returns or self::exception]"/>
    Task<JsonNode?> WaitForAsync(AgencyPath path, Func<JsonNode?, string?> findProblem, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the configuration and state of an agent.</summary>
    /// <exception cref="ArangoRequestException">There was no valid response.</exception>
    Task<AgentConfig> GetConfigAsync(ArangoServer agent, CancellationToken cancellationToken = default);

    /// <summary>Returns the whole store with its log. Compare two dumps, for example to see what a test has changed.</summary>
    Task<AgencyDump> DumpAsync(CancellationToken cancellationToken = default);

    /// <summary>Changes the timing of the supervision on all running agents. Omitted values stay as they are.</summary>
    /// <param name="okThreshold">Age of a heartbeat up to which a server is GOOD.</param>
    /// <param name="gracePeriod">Age of a heartbeat from which a server is FAILED.</param>
    /// <param name="delayAddFollower">Time before a missing follower is replaced, in whole seconds; a fraction is rounded up.</param>
    /// <param name="delayFailedFollower">Time before a failed follower is replaced, in whole seconds; a fraction is rounded up.</param>
    /// <param name="cancellationToken">Cancels the change.</param>
    /// <returns>Restores the previous times when disposed, at the latest after the test.</returns>
    Task<TemporaryChange> ConfigureAsync(
        TimeSpan? okThreshold = null, TimeSpan? gracePeriod = null, TimeSpan? delayAddFollower = null, TimeSpan? delayFailedFollower = null, CancellationToken cancellationToken = default);

    /// <summary>Waits until a majority of the agents follows one leader, and returns the leader.</summary>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    Task<ArangoServer> WaitForLeaderAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}
