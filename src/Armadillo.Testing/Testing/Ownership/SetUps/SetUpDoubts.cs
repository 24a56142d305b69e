using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>Explains how the set-ups of other classes may have caused the failure of a test or of a set-up.</summary>
internal static class SetUpDoubts
{
    /// <summary>Returns the other set-ups that have written something to these very servers which a class is not meant to get.</summary>
    public static IEnumerable<SetUpLease> FindOtherWriters(TestBed testBed, SetUp? setUp, StartingPoint start)
    {
        if (testBed.Options.ClassSetUps == ClassSetUpMode.Shared)
        {
            return [];
        }

        return SetUpData.Of(testBed).Writers
            .Where(writer => writer.Origin!.Topology == testBed.Topology && setUp?.Chain.Contains(writer.Owner) is not true)
            .Where(writer => writer.LeakedServer is not null || !Array.TrueForAll(writer.Saves, save => save.IsDeclared))
            .Where(writer => writer.HasUnguardedWrites || !start.Inherited.Any(work => work.Writer == writer));
    }

    public static IEnumerable<string> ListPossibleCauses(TestBed testBed, SetUp? setUp, StartingPoint start)
    {
        foreach (var work in start.Inherited)
        {
            yield return SetUpAdvice.WronglyInherited(work);
        }

        foreach (var work in start.Missing)
        {
            yield return SetUpAdvice.NotInherited(work);
        }

        // The first one is the most likely to have been meant for all, and one line is enough to name the setting.
        if (FindOtherWriters(testBed, setUp, start).FirstOrDefault() is not { } first)
        {
            yield break;
        }

        if (first.LeakedServer is { } server)
        {
            yield return SetUpAdvice.Leaked(first.Owner, server);
        }
        else if (start.Missing.Count == 0 && !start.Inherited.Any(work => work.Baseline == first.Baseline))
        {
            yield return SetUpAdvice.OnlyForItsTests(first.Owner);
        }
    }
}
