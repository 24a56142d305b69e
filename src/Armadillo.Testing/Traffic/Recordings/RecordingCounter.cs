using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Recordings;

/// <summary>Makes the assertions of a recording in one unit: statements or round trips.</summary>
internal sealed class RecordingCounter(RequestRecording recording, string unit, Func<List<SentRequest>, int> count)
{
    public static RecordingCounter ForStatements(RequestRecording recording) => new(recording, "statements", entries => entries.Count);

    public static RecordingCounter ForRoundTrips(RequestRecording recording) => new(recording, "round trips", CountRoundTrips);

    public int CountAll() => count(recording.ListCounted(requests: null));

    public void AssertAtMost(int limit, Requests? requests)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit, nameof(count));
        var counted = recording.ListCounted(requests);
        if (count(counted) > limit)
        {
            throw CreateFailure($"Too many {Describe(requests)}: expected at most {limit}, found {count(counted)}.", counted, requests);
        }
    }

    public void AssertExactly(int expected, Requests? requests)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(expected, nameof(count));
        var counted = recording.ListCounted(requests);
        var most = count(counted);
        var least = requests is null ? most : count(counted.FindAll(entry => entry.IsSelectedBy(requests)));
        if (least != most)
        {
            throw CreateFailure(
                $"Unknown number of {Describe(requests)}: expected {expected}, found {least} to {most}.", counted, requests);
        }

        if (most == expected)
        {
            return;
        }

        if (most == 0 && recording.Parsed.Entries is [_, ..] all)
        {
            throw CreateFailure($"Wrong number of {Describe(requests)}: expected {expected}, found none among these:", all, requests: null);
        }

        throw CreateFailure($"Wrong number of {Describe(requests)}: expected {expected}, found {most}.", counted, requests);
    }

    public void AssertNoRepeats(int maxOccurrences, Requests? requests)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxOccurrences);

        // Each message needs an acknowledgement of its own, so they count only if the selection asks for them.
        var countsAcknowledgements = requests?.NamedRoles.HasFlag(StatementRoles.Acknowledgement) == true;
        var candidates = recording.ListCounted(requests)
            .Where(entry => entry.CanBeRepetition && (countsAcknowledgements || !entry.IsAcknowledgement));
        var repeated = RecordingText.Group(candidates)
            .Where(group => count(group) > maxOccurrences).SelectMany(group => group).ToList();
        if (repeated.Count > 0)
        {
            var limit = maxOccurrences == 1 ? "" : string.Create(CultureInfo.InvariantCulture, $" (limit: {maxOccurrences} {unit} each)");
            throw CreateFailure($"These statements are repeated{limit}:", repeated, requests);
        }
    }

    private static int CountRoundTrips(List<SentRequest> entries)
    {
        if (entries.FindAll(entry => entry.MayBePipelined) is [{ RecordedAction.Options.DetectPipelining: false } first, _, ..])
        {
            throw new InvalidOperationException(
                $"The round trips to {first.Server} would depend on timing, because it may respond before a pipeline is complete. Pass "
                + "new() { DetectPipelining = true } to RecordRequestsAsync, or select the statements of other servers.");
        }

        return entries.DistinctBy(entry => entry.RoundTrip).Count();
    }

    private string Describe(Requests? requests) => requests is null ? unit : $"{unit} ({requests})";

    private RequestAssertionException CreateFailure(FormattableString heading, List<SentRequest> entries, Requests? requests) =>
        new(recording.Describe(FormattableString.Invariant(heading), entries, requests));
}
