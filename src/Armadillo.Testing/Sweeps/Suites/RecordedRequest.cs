using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.TestLifetime;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What a request has done on the servers of one fixture.</summary>
/// <param name="Lease">The test's right to use them.</param>
/// <param name="Requests">What the application has sent there, without the housekeeping.</param>
/// <param name="Checkpoint">Their data before the first write; null when they can only be reset to their baseline.</param>
/// <param name="IsQuiet">Whether the application sends nothing there while it is idle.</param>
internal sealed record RecordedTraffic(TopologyLease Lease, List<LoggedRequest> Requests, Checkpoint? Checkpoint, bool IsQuiet)
{
    public bool HasWritten => Requests.Exists(logged => logged.HasEffect);
}

/// <summary>A request of a test that has written something.</summary>
/// <param name="Captured">The request.</param>
/// <param name="Host">Its application.</param>
/// <param name="Traffic">What it has done on the servers of each fixture.</param>
internal sealed record RecordedRequest(CapturedRequest Captured, ApplicationHost Host, List<RecordedTraffic> Traffic)
{
    public string Route => NameRoute(Captured);

    /// <summary>Why the data before it is lost; null when it is not.</summary>
    public string? CheckpointFailure { get; init; }

    /// <summary>Whether another request has begun meanwhile, whose statements count as its own.</summary>
    public bool WasOverlapped { get; init; }

    /// <summary>The requests of the same test that have written before it.</summary>
    public IReadOnlyList<RecordedRequest> Earlier { get; init; } = [];

    public HashSet<RequestPattern> Statements => field ??= [.. AllRequests.Select(logged => logged.Request.Pattern)];

    public HashSet<RequestPattern> Writes => field ??=
        [.. AllRequests.Where(logged => logged.Request.Kind == RequestKind.Write).Select(logged => logged.Request.Pattern)];

    private IEnumerable<LoggedRequest> AllRequests => Traffic.SelectMany(traffic => traffic.Requests);

    /// <summary>A request that no endpoint has handled is named after its path, without the values in it.</summary>
    public static string NameRoute(CapturedRequest request) =>
        request.Route ?? $"{request.Method} {RequestNames.Generalize(RequestSecrets.HideInPath(request.Path))}";

    public static bool AreCopies(CapturedRequest one, CapturedRequest other) =>
        one.Method == other.Method && one.Path == other.Path && one.Values.SequenceEqual(other.Values);

    /// <summary>Returns whether two requests may write the same table. A write that names none may.</summary>
    public bool MayShareRowsWith(RecordedRequest other)
    {
        var (own, others) = (ListWrittenTables(), other.ListWrittenTables());
        return own is null || others is null || own.Overlaps(others);
    }

    /// <summary>Sends a copy, which gets nothing of the caller's execution context, as under a server.</summary>
    public Task<HttpResponseMessage> SendAsync(CancellationToken cancellationToken)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(
                () =>
                {
                    ApplicationThreads.Enter(Host);
                    return Captured.SendAsync(cancellationToken);
                },
                CancellationToken.None);
        }
    }

    private HashSet<string>? ListWrittenTables()
    {
        var writes = AllRequests.Select(logged => logged.Request)
            .Where(request => request is { Kind: RequestKind.Write, IsOutgoing: false, TransactionRole: not TransactionRole.Commit })
            .ToList();
        if (writes.Exists(request => request.Footprint is not { Writes.Count: > 0 }))
        {
            return null;
        }

        return [.. writes.SelectMany(request => request.Footprint!.Writes)];
    }
}
