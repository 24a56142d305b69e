using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Decides what is swept in a run: one request and one pair of each kind. What it decides about a request depends only on that request's
/// test, so the order of the tests changes nothing but which of several equal requests is swept.
/// </summary>
/// <param name="ledger">Gets every request and every pair.</param>
internal sealed class SweepSelection(SuiteLedger ledger)
{
    /// <summary>Whether the sweeps of each kind have come to a verdict, by the kind's digest. Nothing else of a test is kept.</summary>
    private readonly Dictionary<string, bool> _sweptKinds = [];

    private readonly HashSet<string> _timedRoutes = [];
    private TimeSpan _timeOfRoutes;

    public SuiteLedger Ledger => ledger;

    /// <summary>Shows and saves each sweep; null when nothing is published.</summary>
    public SuitePublisher? Publisher { get; init; }

    /// <summary>The routes with a copy that has never responded. Each further one would cost another timeout.</summary>
    public HashSet<string> SilentRoutes { get; } = [];

    /// <summary>The GraphQL endpoints that have been asked for their mutations.</summary>
    public HashSet<string> IntrospectedRoutes { get; } = [];

    /// <summary>What the routes without a sweep would take, if later tests called them all, and each took the mean time so far.</summary>
    public TimeSpan TimeForOtherRoutes => _timeOfRoutes / Math.Max(_timedRoutes.Count, 1) * ledger.CountUnreachedRoutes();

    /// <summary>Notes how long a writing request has taken without its pairs.</summary>
    public void AddTime(string route, TimeSpan time)
    {
        _timedRoutes.Add(route);
        _timeOfRoutes += time;
    }

    public bool HasSwept(string kind) => _sweptKinds.ContainsKey(Digest(kind));

    /// <summary>Sweeps a request or a pair, unless one of its kind has been swept.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="sweepAsync">Runs the sweeps, and returns whether each has come to a verdict.</param>
    /// <returns>Whether each sweep of the kind has come to a verdict.</returns>
    public async Task<bool> SweepOnceAsync(string kind, Func<Task<bool>> sweepAsync)
    {
        var digest = Digest(kind);
        if (!_sweptKinds.TryGetValue(digest, out var hasVerdict))
        {
            hasVerdict = _sweptKinds[digest] = await sweepAsync().ConfigureAwait(false);
        }

        return hasVerdict;
    }

    private static string Digest(string kind) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(kind)));
}
