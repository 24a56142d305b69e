using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>An effect that the action has in every undisturbed run.</summary>
/// <param name="Request">Its request in one of them.</param>
/// <param name="IsInBackground">Whether it is the work of a consumer, a relay or a job, and no part of the request.</param>
internal sealed record UsualEffect(WireRequest Request, bool IsInBackground)
{
    /// <summary>Whether the idle system sends it too, as a job does to claim its work.</summary>
    public bool IsPoll { get; init; }
}

/// <summary>The effects of a run with a crash or a lost response, beside those of an undisturbed run.</summary>
internal sealed class FailureEvidence
{
    /// <param name="usual">The effects of an undisturbed run, in their order.</param>
    /// <param name="log">What has happened in the failed run.</param>
    /// <param name="outcome">What its caller was told.</param>
    /// <param name="failure">What is wrong with it.</param>
    public FailureEvidence(IReadOnlyList<UsualEffect> usual, IReadOnlyList<RunLogEntry> log, ActionOutcome outcome, Exception failure)
    {
        (Usual, Outcome, Finding) = (usual, outcome, failure as FindingException);
        var beforeFailure = log.TakeWhile(entry => entry is not LoggedRemark { IsFailure: true }).ToList();
        Requests = ListOwnRequests(log);
        Effects = Requests.FindAll(HasEffect);
        EffectsBeforeFailure = ListOwnRequests(beforeFailure).FindAll(HasEffect);
        var unmatched = Effects.ConvertAll(effect => GetName(effect.Request));
        foreach (var effect in usual)
        {
            (unmatched.Remove(GetName(effect.Request)) ? Done : Missing).Add(effect);
        }
    }

    public IReadOnlyList<UsualEffect> Usual { get; }

    /// <summary>The usual effects that the failed run has had.</summary>
    public List<UsualEffect> Done { get; } = [];

    public List<UsualEffect> Missing { get; } = [];

    /// <summary>The requests of the swept application.</summary>
    public List<LoggedRequest> Requests { get; }

    public List<LoggedRequest> Effects { get; }

    public List<LoggedRequest> EffectsBeforeFailure { get; }

    public ActionOutcome Outcome { get; }

    /// <summary>Null for a broken invariant.</summary>
    public FindingException? Finding { get; }

    /// <summary>Is equal for the same effect in different runs.</summary>
    public static string GetName(WireRequest request) => $"{request.Pattern.Server} {request.Pattern.Name}";

    /// <summary>Returns the tables that an effect writes as the application spells them, or else its routine or its server.</summary>
    public static List<string> ListTables(WireRequest request)
    {
        // A footprint has lower case, and a commit has the tables of its transaction only in its name.
        string[] spellings =
            [.. TableAccesses.List(request).Select(access => access.Table), .. request.Pattern.Name.Split(' ', ',', '(', ')')];
        var tables = (request.Footprint?.Writes ?? []).Where(table => table[0] != '(')
            .Select(table => Array.Find(spellings, word => word.Equals(table, StringComparison.OrdinalIgnoreCase)) ?? table);
        var routine = request is { IsOutgoing: false, Statements: [var only] } ? only.Routine : null;
        return [.. tables.Order(StringComparer.Ordinal).DefaultIfEmpty(routine ?? request.Pattern.Server)];
    }

    private static List<LoggedRequest> ListOwnRequests(IEnumerable<RunLogEntry> log) =>
        [.. log.OfType<LoggedRequest>().Where(logged => logged is { WasDuringCheck: false, Request.IsSwept: true })];

    /// <summary>A call to another application counts, because the recording lists it too.</summary>
    private static bool HasEffect(LoggedRequest logged) => logged is { HasArrived: true, Request.Route: not RequestRoute.Entry }
        && (logged.Response is null ? logged.Request.MayHaveEffect : Housekeeping.HasEffect(logged.Request, logged.Response));
}
