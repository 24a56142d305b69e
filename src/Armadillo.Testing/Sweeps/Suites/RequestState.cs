using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Returns the servers to the data that they had just before a request.</summary>
internal static class RequestState
{
    /// <returns>Why that is impossible; null when it is not.</returns>
    public static string? FindObstacle(RecordedRequest request)
    {
        if (request.Traffic.Find(traffic => traffic is { HasWritten: true, Lease.Baseline.Servers: [] }) is { } unreset)
        {
            return $"{unreset.Lease.TestBed.FixtureName} does not reset its data";
        }

        return request.CheckpointFailure;
    }

    /// <summary>
    /// Servers without a checkpoint return to their baseline, and get the test's earlier requests again. That lacks what the test has
    /// written in other ways, which the first copy of the request then shows.
    /// </summary>
    public static async Task RestoreAsync(RecordedRequest request, CancellationToken cancellationToken)
    {
        if (HasCheckpoints(request))
        {
            foreach (var checkpoint in request.Traffic.Select(traffic => traffic.Checkpoint).OfType<Checkpoint>())
            {
                await checkpoint.RestoreAsync(cancellationToken).ConfigureAwait(false);
            }

            return;
        }

        foreach (var traffic in request.Traffic)
        {
            await traffic.Lease.ResetAsync().ConfigureAwait(false);
        }

        foreach (var earlier in request.Earlier)
        {
            using var response = await earlier.SendAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns whether each server whose data the request has used has a checkpoint. A stub keeps what the test has set up.
    /// </summary>
    public static bool HasCheckpoints(RecordedRequest request) => request.Traffic.TrueForAll(traffic =>
        traffic.Requests.Where(logged => logged.Request.Route == RequestRoute.Store || logged.Request.IsUnreadable)
            .All(logged => traffic.Checkpoint?.Covers(logged.Request.Pattern.Server) == true));
}
