using Armadillo.Testing.Adapters;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Recordings.Results;

namespace Armadillo.Testing;

/// <summary>Lets a test see the requests that its code sends to servers. Most fixtures need <c>[ObserveConnections]</c>.</summary>
public static class RequestRecordingExtensions
{
    /// <summary>Runs an action, and returns the statements that have arrived at the fixture's servers meanwhile.</summary>
    /// <remarks>
    /// The queries with which a driver connects are left out, and so are the library's own. So is the background work of an application in
    /// the test process, if its driver traces commands.
    /// <para>A query of <c>pg_type</c> that the test itself sends stays in if its caller is known.</para>
    /// <para>
    /// A client may return before it has sent a fire-and-forget command or an unconfirmed publish. For Redis and RabbitMQ, the recording
    /// waits before and after the action until no request has arrived for 50 ms. On Linux, it also gives each busy thread of the test
    /// process 50 ms of CPU time. It misses what a timer or a longer computation sends later, and fails if the action leaves clients that
    /// never pause.
    /// </para>
    /// </remarks>
    /// <example>
    /// <code>
    /// var sent = await shop.RecordRequestsAsync(() => client.GetStringAsync("/orders"));
    /// sent.AssertAtMost(3, Requests.Reading());
    /// </code>
    /// </example>
    /// <param name="target">What gets the requests.</param>
    /// <param name="action">The code under test. An exception of it is passed on.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="RecordingOptions"/>.</param>
    /// <exception cref="InvalidOperationException">The connections are not observed, or other tests use them in parallel.</exception>
    public static Task<RequestRecording> RecordRequestsAsync(
        this ITopologyFixture target, Func<Task> action, RecordingOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(target);
        return target.Topology.RecordRequestsAsync(action, options);
    }

    /// <summary>
    /// Runs an action, and returns the statements that have arrived at a kit's server or database meanwhile. Tests that record their own
    /// databases still run in parallel.
    /// </summary>
    /// <inheritdoc cref="RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)" path="/*[not(self::summary)]"/>
    public static Task<RequestRecording> RecordRequestsAsync(
        this IRecordableResource target, Func<Task> action, RecordingOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(target);
        if (target.RecordedServers is not [var first, ..] servers)
        {
            throw new InvalidOperationException("This database cannot be recorded. Take it from a fixture that has started.");
        }

        return first.Parts.Host.Recordings.RecordAsync(servers, target.RecordedDatabase, action, options);
    }

    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)" path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this ITopologyFixture target, Func<Task<T>> action, RecordingOptions? options = null) =>
        RecordedResult.KeepAsync(action, run => target.RecordRequestsAsync(run, options));

    /// <summary>Records an action as <c>RecordRequestsAsync</c> does, and also returns its result.</summary>
    /// <inheritdoc cref="RecordRequestsAsync(ITopologyFixture, Func{Task}, RecordingOptions)" path="/param|/exception"/>
    public static Task<RecordedResult<T>> RecordWithResultAsync<T>(
        this IRecordableResource target, Func<Task<T>> action, RecordingOptions? options = null) =>
        RecordedResult.KeepAsync(action, run => target.RecordRequestsAsync(run, options));
}
