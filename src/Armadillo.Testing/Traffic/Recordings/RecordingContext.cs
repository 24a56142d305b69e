using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>What the test and the configuration ask of a recording.</summary>
/// <param name="Options">The options of the call.</param>
/// <param name="IsDetailed">The setting <c>Tests:DetailedRecordings</c>.</param>
/// <param name="IsStrict">The setting <c>Tests:StrictRecordings</c>.</param>
internal sealed record RecordingSettings(RecordingOptions Options, bool IsDetailed, bool IsStrict);

/// <summary>What is known about a recorded action besides its requests. The hits of a failure point have the defaults.</summary>
internal sealed class RecordingContext
{
    public RecordingSettings Settings { get; init; } = new(new RecordingOptions(), IsDetailed: false, IsStrict: false);

    public Omissions Omissions { get; init; } = new();

    public RecordingWarnings Warnings { get; init; } = new(warnOnce: null);

    public FunctionCatalog Functions { get; init; } = new();

    /// <summary>The requests of the transactions that the action has left open; null without an action.</summary>
    public IReadOnlySet<ObservedRequest>? OpenRequests { get; init; }

    public ConnectionLeaks LeakedConnections { get; init; } = ConnectionLeaks.None;
}
