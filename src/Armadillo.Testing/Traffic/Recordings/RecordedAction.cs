using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>
/// What <see cref="ActionRecorder"/> has learned about the action of <c>RecordRequestsAsync</c>, apart from the requests themselves. A list
/// of failure-point hits has no action, so it uses the default values.
/// </summary>
internal sealed class RecordedAction
{
    /// <summary>The options with which the action was recorded.</summary>
    public RecordingOptions Options { get; init; } = new();

    /// <summary>What the recording has left out or may have missed. The recorder begins it, and the reader completes it.</summary>
    public Omissions Omissions { get; init; } = new();

    /// <summary>Knows which tables exist; null without an action.</summary>
    public TableCatalog? Tables { get; init; }

    /// <summary>What the servers say about the stored functions that the action has called.</summary>
    public FunctionCatalog Functions { get; init; } = new();

    /// <summary>The requests of the transactions that the action has left open; null without an action.</summary>
    public IReadOnlySet<ObservedRequest>? OpenRequests { get; init; }

    /// <summary>The connections that the action has not returned to their pools.</summary>
    public ConnectionLeaks LeakedConnections { get; init; } = ConnectionLeaks.None;
}
