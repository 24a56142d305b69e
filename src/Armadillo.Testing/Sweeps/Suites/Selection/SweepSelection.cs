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
    /// <summary>The digests of the kinds that have been swept. Nothing else of a test is kept.</summary>
    private readonly HashSet<string> _sweptKinds = [];

    public SuiteLedger Ledger => ledger;

    /// <summary>The routes with a copy that has never responded. Each further one would cost another timeout.</summary>
    public HashSet<string> SilentRoutes { get; } = [];

    public bool HasSwept(string kind) => _sweptKinds.Contains(Digest(kind));

    public void AddSwept(string kind) => _sweptKinds.Add(Digest(kind));

    private static string Digest(string kind) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(kind)));
}
