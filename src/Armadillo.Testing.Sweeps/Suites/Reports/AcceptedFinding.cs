using System.Text.Json.Serialization;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One entry of the file of accepted findings, or a finding that is looked up in it.</summary>
/// <param name="Route">The route, or two routes joined by <c> + </c>. An entry has the syntax of <see cref="EntryRoute"/>.</param>
/// <param name="Sweep"><c>races</c> or <c>lost-responses</c>; <c>all</c> for a route that was not swept.</param>
/// <param name="Finding">What <see cref="FindingSignature"/> says about it.</param>
/// <param name="Reason">Why the team accepts it.</param>
/// <remarks>
/// An entry for <c>needs retry</c> begins with <c>NeedsRetry</c>, and stops accepting the finding when the retry no longer helps. An entry
/// that begins with <c>WrongData</c> accepts the finding whether or not a retry helps.
/// </remarks>
internal sealed record AcceptedFinding(string Route, string Sweep, string Finding, string Reason = "")
{
    private const string AllSweeps = "all";
    private const string NotSwept = "NotSwept";

    [JsonIgnore]
    public bool IsForUnsweptRoute => Sweep == AllSweeps && Finding.Equals(NotSwept, StringComparison.OrdinalIgnoreCase);

    [JsonIgnore]
    public bool HasReason => Reason.Length > 0;

    /// <summary>Returns the finding that a route was not swept at all.</summary>
    public static AcceptedFinding ForUnsweptRoute(string route) => new(route, AllSweeps, NotSwept);

    /// <summary>Returns the entry that accepts this finding on its own route only.</summary>
    public AcceptedFinding ToEntry() => this with { Route = EntryRoute.Escape(Route) };
}
