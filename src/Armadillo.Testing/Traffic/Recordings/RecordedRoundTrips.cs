using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Recordings;

/// <summary>Counts a recording by round trips, so that a batch or a pipeline counts once. Get one from <c>ByRoundTrip</c>.</summary>
/// <remarks>
/// The commands of a client that pipelines can be counted only with <see cref="RecordingOptions.DetectPipelining"/>.
/// <para>
/// Statements share a round trip if the client sends them on one connection without waiting for a response. Each message to RabbitMQ counts
/// as one. A local Redis server may respond before a pipeline is complete, so the option holds each response until the test process is
/// idle, for at most a second. A pipeline of another process may still count as several round trips.
/// </para>
/// </remarks>
public sealed class RecordedRoundTrips
{
    private readonly RecordingCounter _counter;

    internal RecordedRoundTrips(RequestRecording recording) => _counter = RecordingCounter.ForRoundTrips(recording);

    /// <summary>The number of round trips that have an entry.</summary>
    public int Count => _counter.CountAll();

    /// <summary>Fails if there are more round trips than a limit.</summary>
    /// <param name="count">The number, 0 or more.</param>
    /// <param name="requests">The entries whose round trips count. Default: all.</param>
    /// <exception cref="RequestAssertionException">The assertion has failed.</exception>
    public void AssertAtMost(int count, Requests? requests = null) => _counter.AssertAtMost(count, requests);

    /// <summary>Fails if there are more or fewer round trips.</summary>
    /// <inheritdoc cref="AssertAtMost" path="/*[not(self::summary)]"/>
    public void AssertExactly(int count, Requests? requests = null) => _counter.AssertExactly(count, requests);

    /// <summary>Fails if a statement occurs in too many round trips, with the same or with other values.</summary>
    /// <param name="requests">The entries that count. Default: all.</param>
    /// <param name="maxOccurrences">In how many round trips a statement may occur, 1 or more. Default: 1.</param>
    /// <exception cref="RequestAssertionException">A statement occurs more often.</exception>
    public void AssertNoRepeats(Requests? requests = null, int maxOccurrences = 1) => _counter.AssertNoRepeats(maxOccurrences, requests);
}
