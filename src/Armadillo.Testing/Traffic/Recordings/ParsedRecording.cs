using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Recordings;

/// <summary>
/// The result of parsing the recorded requests, which the public <see cref="RequestRecording"/> wraps. A selection of a recording is a copy
/// with fewer <see cref="Entries"/>.
/// </summary>
/// <param name="Entries">One entry for each statement.</param>
/// <param name="UnattributedServers">The servers that have received statements from unknown callers.</param>
/// <param name="RecordedAction">The action that has sent the requests.</param>
internal sealed record ParsedRecording(
    List<SentRequest> Entries, IReadOnlyCollection<string> UnattributedServers, RecordedAction RecordedAction)
{
    /// <summary>The reasons why the entries may be incomplete, whatever is selected.</summary>
    public required IReadOnlyList<Doubt> Doubts { get; init; }

    /// <summary>The requests that are no entries, but may belong among them.</summary>
    public required List<OmittedRequest> Omitted { get; init; }

    /// <summary>The entries before any selection.</summary>
    public List<SentRequest> AllEntries { get; } = Entries;

    /// <summary>The entries of the transactions that the action has left open.</summary>
    public required List<SentRequest> OpenEntries { get; init; }
}
