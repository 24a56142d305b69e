using Armadillo.Testing.Hints;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Explains how the set-ups of other classes have caused the failure of a test or of a set-up.</summary>
internal static class SetUpDoubts
{
    /// <summary>Returns the other set-ups that have written something to these very servers which a class is not meant to get.</summary>
    public static IEnumerable<SetUpLease> FindOtherWriters(TestBed testBed, SetUp? setUp)
    {
        if (testBed.Options.ClassSetUps == ClassSetUpMode.Shared)
        {
            return [];
        }

        return SetUpData.Of(testBed).Writers
            .Where(writer => writer.Origin!.Topology == testBed.Topology && setUp?.Chain.Contains(writer.Owner) is not true)
            .Where(writer => writer.LeakedServer is not null || writer.HasOwnWrites);
    }

    /// <summary>Returns the hint for a failed test that lacks the work of another set-up; null for any other.</summary>
    public static Hint? Explain(TestBed testBed, SetUp? setUp, HintEvidence evidence)
    {
        if (evidence.MissingObject is not { } name)
        {
            return null;
        }

        var creator = FindOtherWriters(testBed, setUp)
            .FirstOrDefault(writer => evidence.WasUsed(name, writer.FirstRequestCount, writer.LastRequestCount));
        return creator is null ? null : Hint.ObjectOfOtherSetUp(name, creator.Owner.Name);
    }

    /// <summary>Returns sentences about the data of another class that a set-up may have missed; null without any sign of that.</summary>
    public static string? ExplainFailedSetUp(TestBed testBed, SetUp setUp)
    {
        if (!setUp.HasCode || setUp.Servers.Find(testBed) is not { } own)
        {
            return null;
        }

        var writers = FindOtherWriters(testBed, setUp).Where(other => other is { HasProvenWrites: true, LeakedServer: null }).ToList();
        if (own.Baseline is null && writers.Find(other => other.Owner.Code == setUp.Code) is { } same)
        {
            return SetUpAdvice.Skipped(same.Owner.Name, setUp.Name);
        }

        var hasFailedRequest = testBed.Topology.Parts.Requests.Requests
            .Any(request => request is { HasFailed: true, IsOwn: false, Test: null } && request.Number > own.FirstRequestCount);
        return hasFailedRequest && writers is [var first, ..] ? SetUpAdvice.MayLack(first.Owner.Name) : null;
    }
}
