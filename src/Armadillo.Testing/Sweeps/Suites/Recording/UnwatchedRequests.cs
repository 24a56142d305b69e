using System.Globalization;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Accounts for a request whose statements are unknown.</summary>
internal static class UnwatchedRequests
{
    /// <param name="ledger">Gets it.</param>
    /// <param name="request">The request.</param>
    /// <param name="reason">Why it was not watched.</param>
    /// <param name="test">Its test; null for none.</param>
    /// <param name="onlyIfUnsafe">Whether a method such as <c>GET</c> is trusted not to write.</param>
    public static void Add(SuiteLedger ledger, CapturedRequest request, string reason, TestIdentity? test, bool onlyIfUnsafe)
    {
        var route = LiveRequest.NameRoute(request);
        if (!ledger.Includes(route))
        {
            ledger.AddUnselected();
        }
        else if (onlyIfUnsafe && LiveRequest.HasSafeMethod(request))
        {
            ledger.AddWithoutWrite(route: null, request.Status.ToString(CultureInfo.InvariantCulture));
        }
        else
        {
            ledger.AddLeftOut(route, new SweepGap(GapKind.Request, reason), test);
        }
    }
}
