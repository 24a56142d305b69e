using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>The way that an undisturbed run has taken through the application, as far as the connections show it.</summary>
internal sealed class RunPath
{
    /// <summary>How many rows each statement has found or changed, or its error.</summary>
    private readonly ILookup<RequestPattern, StatementOutcome> _counts;

    public RunPath(ObservedRun run)
    {
        var own = run.Requests.FindAll(logged => !logged.WasDuringCheck);
        Statuses = string.Join(" and ", run.Outcomes.Select(outcome => outcome!.Status));
        Effects = [.. own.Where(logged => logged.HasEffect).Select(logged => logged.Name)];
        EffectShapes = [.. own.Where(logged => logged.HasEffect).Select(logged => logged.Shape)];
        Failure = run.Outcomes.Select(outcome => outcome!.Exception).FirstOrDefault(exception => exception is not null);
        _counts = own.Where(DecidesPath).ToLookup(
            logged => logged.Request.Pattern, logged => new StatementOutcome(logged.Response!.ErrorCode, logged.Response.RowCount));
    }

    /// <summary>For example <c>201 and 409</c>.</summary>
    public string Statuses { get; }

    public HashSet<string> Effects { get; }

    public HashSet<string> EffectShapes { get; }

    /// <summary>The first exception of an action.</summary>
    public Exception? Failure { get; }

    public bool BreaksInvariant { get; set; }

    /// <summary>A statement that only one of two runs has sent, as one that fills a cache, makes no other path.</summary>
    public bool IsSameAs(RunPath other) =>
        Statuses == other.Statuses && BreaksInvariant == other.BreaksInvariant && Effects.SetEquals(other.Effects)
        && _counts.All(counts => !other._counts.Contains(counts.Key) || counts.ToHashSet().SetEquals(other._counts[counts.Key]));

    /// <summary>Only SQL rows count, because a miss of a cache is no other path.</summary>
    private static bool DecidesPath(LoggedRequest logged) =>
        logged is { Response.ErrorCode: not null, Request.IsOutgoing: false } or { Response.RowCount: not null, Request.IsSql: true };
}
