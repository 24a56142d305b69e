using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>How the sweep of a route has ended, in the order of the report.</summary>
internal enum RouteVerdict
{
    WrongData,
    WrongResponse,
    ServerError,

    /// <summary>A failure leaves the request unfinished, and its repetition completes it.</summary>
    NeedsRetry,
    Accepted,
    Passed,

    /// <summary>Only for a row: its sweeps have passed, but something was left out.</summary>
    PartlySwept,
    NotSwept,
}

/// <summary>One sweep of a request or a pair of requests, one of its findings, or the reason why there was none.</summary>
/// <param name="Routes">The route of each request.</param>
/// <param name="Sweep"><c>races</c> or <c>lost-responses</c>; empty when the reason holds for both.</param>
/// <param name="Verdict">How it has ended.</param>
/// <param name="Text">The message of a finding, the summary of a pass, or the reason. It has no secrets.</param>
internal sealed record RouteSweep(IReadOnlyList<string> Routes, string Sweep, RouteVerdict Verdict, string Text)
{
    /// <summary>The name of the route or the pair in reports and in the file of accepted findings.</summary>
    public string Name => string.Join(RouteNames.PairSeparator, Routes);

    public bool IsFinding => Verdict < RouteVerdict.Accepted;

    /// <summary>Says why it is a finding that does not fail the run; null for any other.</summary>
    public string? Warning { get; init; }

    public bool IsWarning => Warning is not null;

    /// <summary>Whether it has run to its end without a new finding.</summary>
    public bool HasPassed => Verdict is RouteVerdict.Passed or RouteVerdict.Accepted;

    /// <summary>The test that has sent the request; null for a route that none has.</summary>
    public TestIdentity? Test { get; init; }

    /// <inheritdoc cref="SweepException.Cause"/>
    public string? Cause { get; init; }

    /// <inheritdoc cref="SweepException.Title"/>
    public string? Title { get; init; }

    /// <inheritdoc cref="SweepException.Location"/>
    public SourceLocation? Location { get; init; }

    /// <inheritdoc cref="FindingException.Write"/>
    public CausingWrite? Write { get; init; }

    /// <inheritdoc cref="SweepException.PartsByWrite"/>
    public IReadOnlyList<RouteSweep> PartsByWrite { get; init; } = [];

    /// <summary>The values of the setting <c>SweepIgnore</c> that the report offers against it.</summary>
    public IReadOnlyList<string> IgnoreOffer { get; init; } = [];

    /// <summary>The values that the setting has in this run. An offered line replaces them, so it must repeat them.</summary>
    public IReadOnlyList<string> AlreadyIgnored { get; init; } = [];

    /// <summary>The entries that would accept its findings.</summary>
    public IReadOnlyList<AcceptedFinding> Findings { get; init; } = [];

    /// <summary>The entries that have accepted a finding.</summary>
    public IReadOnlyList<AcceptedFinding> Accepted { get; init; } = [];

    /// <summary>The failed runs with their rows, their source and their fix, as HTML.</summary>
    public string Diagrams { get; init; } = "";

    /// <summary>What a sweep that has passed has covered.</summary>
    public SweepSummary? Summary { get; init; }

    /// <summary>Whether it has left out a request that has written, and no limit of the user is the reason.</summary>
    public bool HasWritten { get; init; }

    /// <summary>Whether one of its copies got the status 429.</summary>
    public bool WasThrottled { get; init; }

    /// <summary>Whether its run has only a part of the rows.</summary>
    public bool IsOfShard { get; init; }

    /// <summary>What it has left out, or why there was no sweep.</summary>
    public IReadOnlyList<SweepGap> Gaps { get; init; } = [];

    /// <summary>For example <c>race with its copy</c>.</summary>
    public string Description => (Sweep, Routes.Count) switch
    {
        (SweepKinds.Races, 1) => "race with its copy",
        (SweepKinds.Races, _) => "race of two requests",
        (SweepKinds.LostResponses, _) => "lost response",
        _ => "",
    };

    /// <summary>For example <c>race with its copy: lost update of scores.points</c>.</summary>
    public string Remark => Title is null ? Description : $"{Description}: {Title}";

    /// <summary>The arguments of a theory may be secrets, so a test is named by its method.</summary>
    public string TestName => Test?.MethodName is { } method ? $"{Test.ClassName}.{method}" : Test?.DisplayName ?? "";

    /// <summary>The command that repeats only this sweep.</summary>
    public string Replay => ReplayCommand.ForThisProcess.Compose(Sweep, Routes, Test, IsOfShard);

    /// <summary>Returns the entry for a route or a pair that was not swept.</summary>
    public static RouteSweep LeftOut(IReadOnlyList<string> routes, SweepGap gap) =>
        new(routes, "", RouteVerdict.NotSwept, gap.Observation) { Gaps = [gap] };

    public static string Describe(RouteVerdict verdict) => verdict switch
    {
        RouteVerdict.WrongData => "wrong data",
        RouteVerdict.WrongResponse => "wrong response",
        RouteVerdict.ServerError => "server error",
        RouteVerdict.NeedsRetry => "needs retry",
        RouteVerdict.Accepted => "accepted",
        RouteVerdict.Passed => "passed",
        RouteVerdict.PartlySwept => "partly swept",
        _ => "not swept",
    };
}
