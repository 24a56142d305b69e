using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Accounts for a request whose statements are unknown.</summary>
internal static class UnwatchedRequests
{
    /// <summary>The reason for a request that an error of this library has kept from being swept.</summary>
    public const string OwnError = "an error of the library got in the way; see its warning";

    private const string Purpose = "record a request for the sweep";

    /// <summary>Runs the recording of a request, and turns an error in it into a gap. The request is passed on at most once.</summary>
    /// <param name="ledger">Gets the gap.</param>
    /// <param name="application">Names the gap if not even the route is known.</param>
    /// <param name="passAsync">Passes the request on to its application.</param>
    /// <param name="recordAsync">Records the request, and gets the function that passes it on.</param>
    public static async Task RecordOrAddAsync(
        SuiteLedger ledger, string application, Func<Task<CapturedRequest>> passAsync, Func<Func<Task<CapturedRequest>>, Task> recordAsync)
    {
        Task<CapturedRequest>? passing = null;
        if (await HookBoundary.RunAsync(Purpose, () => recordAsync(PassOnceAsync)).ConfigureAwait(false))
        {
            return;
        }

        if (!await HookBoundary.RunAsync(Purpose, AddByRouteAsync).ConfigureAwait(false))
        {
            ledger.AddLeftOut($"a request to {application}", new SweepGap(GapKind.Request, OwnError), test: null);
        }

        Task<CapturedRequest> PassOnceAsync() => passing ??= passAsync();

        async Task AddByRouteAsync() => Add(ledger, await PassOnceAsync().ConfigureAwait(false), OwnError, test: null, onlyIfUnsafe: false);
    }

    /// <param name="ledger">Gets it.</param>
    /// <param name="request">The request.</param>
    /// <param name="reason">Why it was not watched.</param>
    /// <param name="test">Its test; null for none.</param>
    /// <param name="onlyIfUnsafe">Whether a method such as <c>GET</c> is trusted not to write.</param>
    /// <param name="hasWritten">Whether it has written. Default: if its method and its status say so.</param>
    public static void Add(
        SuiteLedger ledger, CapturedRequest request, string reason, TestIdentity? test, bool onlyIfUnsafe, bool? hasWritten = null)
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
            var seemsToWrite = !LiveRequest.HasSafeMethod(request) && request.Status < 400;
            ledger.AddLeftOut(route, new SweepGap(GapKind.Request, reason), test, hasWritten ?? seemsToWrite);
        }
    }
}
