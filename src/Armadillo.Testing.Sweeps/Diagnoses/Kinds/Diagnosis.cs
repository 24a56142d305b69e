using System.Text;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>The kind of bug that a failed run shows. It is advice, and changes no verdict.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Title">The kind and what it is about, such as <c>lost update of scores.points</c>.</param>
/// <param name="Step">The request at which the bug does its harm.</param>
/// <remarks>
/// A finding gets none if it fits no known kind, or comes from a free run or an unreadable connection, so that its steps are unknown.
/// It also gets none if a write of a background job or a consumer is missing, or if an invariant has failed and the run shows two possible
/// bugs.
/// </remarks>
internal sealed record Diagnosis(BugKind Kind, string Title, WireRequest Step)
{
    /// <summary>What is wrong, in a few words and with the value that differs.</summary>
    public required string Outcome { get; init; }

    /// <summary>How the steps have led to it, in one sentence.</summary>
    public required string Explanation { get; init; }

    /// <summary>Whether all requests that take part go to one SQL database.</summary>
    public required bool IsSql { get; init; }

    /// <summary>How to fix it. Default: the usual fix of its kind.</summary>
    public string Fix { get => field ?? (IsSql ? Kind.SqlFix : Kind.OtherFix); init; }

    /// <summary>The other request that makes the bug, such as the read before <see cref="Step"/>; null for none.</summary>
    public WireRequest? Partner { get; init; }

    /// <summary>
    /// Is equal for findings that one change of the code fixes. By default these are the same statement from the same lines, so without
    /// a line it is null.
    /// </summary>
    public string? Cause
    {
        get => field ?? (Step.Site is { } site ? $"{Title}\n{Step.Pattern.Pattern}\n{site.Sender}\n{GetCulprit(site)}" : null);
        init;
    }

    /// <summary>Names a request in a sentence, with its line if that is known.</summary>
    public static string Mention(WireRequest request) =>
        request.Site is { } site ? $"{request.Pattern.Name} ({new CallSite(site.Main).Label})" : request.Pattern.Name;

    /// <summary>Runs the search for a kind. A finding must reach its reader even if its requests are too odd for the rules.</summary>
    public static Diagnosis? TryFind(Func<Diagnosis?> find)
    {
        try
        {
            return find();
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or IndexOutOfRangeException or KeyNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Puts the kind before the message of a finding as its first line, and the explanation and the fix after it.</summary>
    /// <param name="message">The steps and the differences.</param>
    /// <param name="actionName">The route or the routes; null when the actions have no name.</param>
    public void AddTo(StringBuilder message, string? actionName)
    {
        var place = actionName is null ? "" : $" in {actionName}";
        message.Insert(0, $"{char.ToUpperInvariant(Title[0])}{Title[1..]}{place}: {Outcome}\n");
        message.Append("\n\n").Append(Explanation).Append("\nFix: ").Append(Fix)
            .Append(".\nSee ").Append(BugKind.Page).Append('#').Append(Kind.Section).Append('.');
    }

    /// <summary>A method that sends both requests from two lines has the bug. A repository only sends what its caller says.</summary>
    private SourceLocation GetCulprit(CallSite site)
    {
        var isInOneMethod = Partner?.Site is { Method: not null } other && other.Method == site.Method && other.Sender != site.Sender;
        return isInOneMethod ? site.Sender : site.Main;
    }
}

/// <summary>Where the reader of a finding begins.</summary>
/// <param name="Diagnosis">Its kind; null for none.</param>
/// <param name="Step">The request that stands for a finding without a kind.</param>
internal sealed record Lead(Diagnosis? Diagnosis, WireRequest? Step)
{
    public static Lead None { get; } = new(Diagnosis: null, Step: null);

    public SourceLocation? Location => (Diagnosis?.Step ?? Step)?.Site?.Main;
}
