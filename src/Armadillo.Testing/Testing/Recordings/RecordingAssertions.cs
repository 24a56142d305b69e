using System.Globalization;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Recordings.Results;

/// <summary>Checks a <see cref="RequestRecording"/>. The namespace keeps these methods apart from your own with the same names.</summary>
public static class RecordingAssertions
{
    /// <summary>Fails if there are more or fewer entries, and lists them.</summary>
    /// <param name="recording">The recording.</param>
    /// <param name="count">The number, 0 or more.</param>
    /// <param name="requests">The entries that count. Default: all.</param>
    /// <exception cref="RequestAssertionException">The number differs, or depends on what a procedure does.</exception>
    public static void AssertExactly(this RequestRecording recording, int count, Requests? requests = null)
    {
        ArgumentNullException.ThrowIfNull(recording);
        RecordingCounter.ForStatements(recording).AssertExactly(count, requests);
    }

    /// <summary>Fails if a server has got a statement more often than a threshold, with the same or with other values.</summary>
    /// <param name="recording">The recording.</param>
    /// <param name="requests">The entries that count. Default: all.</param>
    /// <param name="maxOccurrences">How often a statement may occur, 1 or more. Default: 1.</param>
    /// <exception cref="RequestAssertionException">A statement occurs more often.</exception>
    public static void AssertNoRepeats(this RequestRecording recording, Requests? requests = null, int maxOccurrences = 1)
    {
        ArgumentNullException.ThrowIfNull(recording);
        RecordingCounter.ForStatements(recording).AssertNoRepeats(maxOccurrences, requests);
    }

    /// <summary>Returns the assertions that count a batch or a pipeline once.</summary>
    /// <param name="recording">The recording.</param>
    public static RecordedRoundTrips ByRoundTrip(this RequestRecording recording)
    {
        ArgumentNullException.ThrowIfNull(recording);
        return new RecordedRoundTrips(recording);
    }

    /// <summary>
    /// Fails if the action has left a transaction open, or if a driver's counters show that it has not returned a connection to its pool.
    /// Warns if the counters cannot show that.
    /// </summary>
    /// <param name="recording">The recording. A selection makes no difference.</param>
    /// <exception cref="RequestAssertionException">Something was still open when the recording ended.</exception>
    public static void AssertNothingLeftOpen(this RequestRecording recording)
    {
        ArgumentNullException.ThrowIfNull(recording);
        var parsed = recording.Parsed;
        if (parsed.RecordedAction.OpenRequests is null)
        {
            throw new InvalidOperationException("The hits of a failure point do not show what is left open. Use RecordRequestsAsync.");
        }

        recording.CheckDoubts();
        if (parsed.RecordedAction.OpenRequests.Count > 0)
        {
            throw new RequestAssertionException(
                recording.Describe("The action has left a transaction open:", parsed.OpenEntries, requests: null));
        }

        if (parsed.RecordedAction.LeakedConnections.Count is > 0 and var count)
        {
            var heading = string.Create(
                CultureInfo.InvariantCulture, $"The action has not returned {count} of its connections to the pool.");
            throw new RequestAssertionException(recording.Describe(heading, parsed.Entries, requests: null));
        }

        if (parsed.RecordedAction.LeakedConnections.Doubt is { } doubt)
        {
            parsed.RecordedAction.Warnings.AddOncePerRun($"AssertNothingLeftOpen could not check for leaked connections, because {doubt}");
        }
    }
}
