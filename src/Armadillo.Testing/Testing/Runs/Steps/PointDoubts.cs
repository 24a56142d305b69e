using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Finds out whether background work has had the hits of a point in place of the test's own requests.</summary>
/// <remarks>
/// A driver may show its caller. For other clients, a control decides: a request that the idle system sends too may have been a poller's.
/// </remarks>
internal static class PointDoubts
{
    private const string Inclusion = $"If the point is meant for that work, add {nameof(Fail.IncludeBackgroundWork)}() to its action.";

    private static readonly TimeSpan _longestWatch = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Returns the doubt about a stopped point whose callers are known; null for none.</summary>
    public static Doubt? FindByCallers(RequestFailurePoint point) => point is { WasHitOnlyByWorkers: true, WasAwaited: false }
        ? new Doubt(
            $"The {point} was hit only by background work of an application, which no HTTP request has started.",
            $"Select a request that the test's call sends. {Inclusion}")
        : null;

    /// <summary>Returns the doubt about a stopped point whose hits the idle system may have had; null for none.</summary>
    public static async Task<Doubt?> FindByControlAsync(RequestFailurePoint point, Topology topology, CancellationToken cancellationToken)
    {
        var candidates = point.Candidates?.All ?? [];
        var suspects = candidates.FindAll(candidate => candidate.IsSuspect);

        // A single kind of request has taken nothing from another one, but can hide that the test's call sends no such request.
        var mayHideMiss = !point.WasAwaited && topology.Activity.HasApplications;
        if (suspects.Count == 0 || (candidates.Count == 1 && !mayHideMiss))
        {
            return null;
        }

        // A poller that is likely to come during the test has no longer interval than the test has taken.
        var window = point.Candidates!.Age;
        var duration = topology.Activity.QuietPeriod + (window < _longestWatch ? window : _longestWatch);
        if (!await SendsAnyAsync().ConfigureAwait(false))
        {
            return null;
        }

        // That may have been the rest of the test's own work, such as a retry.
        await topology.Activity.TryWaitUntilIdleAsync(cancellationToken).ConfigureAwait(false);
        var idleShapes = await ListenAsync(point, duration, hasEnough: static _ => false, cancellationToken).ConfigureAwait(false);
        return FindDoubt(point, candidates.ToLookup(candidate => idleShapes.Contains(candidate.Shape)));

        async Task<bool> SendsAnyAsync() =>
            HasSuspect(await ListenAsync(point, duration, HasSuspect, cancellationToken).ConfigureAwait(false));

        bool HasSuspect(HashSet<string> shapes) => suspects.Exists(suspect => shapes.Contains(suspect.Shape));
    }

    private static Doubt? FindDoubt(RequestFailurePoint point, ILookup<bool, PointCandidate> byIsIdle)
    {
        var (idle, others) = (byIsIdle[true].ToList(), byIsIdle[false].ToList());
        var isHarmless = others.Count == 0 ? point.WasAwaited : !point.Fail.IsCounted;
        if (isHarmless || idle.Find(candidate => candidate.IsSuspect) is not { } poll)
        {
            return null;
        }

        var narrower = others.SelectMany(other => other.Selections).Except(idle.SelectMany(other => other.Selections)).FirstOrDefault();
        var remedy = (narrower, others) switch
        {
            (not null, _) => $"Select the test's request alone, as with {narrower}.",
            (_, [var other, ..]) => $"Select the test's request alone, with Requests.Containing and a text of '{other.Description}'.",
            _ => "No other request has matched. Select one that only the test's call sends, or turn the worker off.",
        };
        return new Doubt(
            $"The {point} may have been used up by a poller: it has selected '{poll.Description}', which the idle system repeats, and "
                + "that client does not show its caller.",
            $"{remedy} {Inclusion}");
    }

    /// <summary>Returns the shapes that the selection of a point finds from now on.</summary>
    private static async Task<HashSet<string>> ListenAsync(
        RequestFailurePoint point, TimeSpan duration, Predicate<HashSet<string>> hasEnough, CancellationToken cancellationToken)
    {
        var listener = point.Listen();
        try
        {
            var deadline = Deadline.After(duration, TimeProvider.System);
            while (!deadline.HasPassed && !hasEnough(ListShapes()))
            {
                await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }

            return ListShapes();
        }
        finally
        {
            await listener.StopAsync().ConfigureAwait(false);
            listener.TryForget();
        }

        HashSet<string> ListShapes() => [.. listener.Candidates!.All.Select(candidate => candidate.Shape)];
    }
}
