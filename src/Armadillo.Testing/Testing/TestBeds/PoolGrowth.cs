using Armadillo.Testing.Specs;

namespace Armadillo.Testing.TestBeds;

/// <summary>Decides whether and when a pool gets another topology.</summary>
internal static class PoolGrowth
{
    public const string Setting = $"Tests:{nameof(TestOptions.PoolSize)}";

    /// <summary>
    /// Returns how long a class waits before it starts a topology. Nobody knows when another class will end, so a start is due when the
    /// waiting of all classes has cost as much as that start will.
    /// </summary>
    /// <param name="cost">The time of a start.</param>
    /// <param name="earlierWaits">How long earlier classes have waited since the last start.</param>
    /// <param name="waiterCount">How many classes are waiting now.</param>
    public static TimeSpan GetPatience(TimeSpan cost, TimeSpan earlierWaits, int waiterCount) =>
        (cost - earlierWaits) / Math.Max(1, waiterCount);

    /// <summary>Returns why no setting can give a topology an equal one beside it; null when one can.</summary>
    public static string? FindObstacle(TestBed testBed, bool isExclusive)
    {
        var spec = testBed.Topology.Plan.Spec;
        if (!isExclusive && spec.Instances.FirstOrDefault(instance => !instance.IsLaunched) is { } foreign)
        {
            return $"{foreign.Name} is not started by this library";
        }

        return CopyConflicts.Find(spec);
    }

    /// <summary>Returns why a pool cannot grow at this moment; null when it can.</summary>
    /// <param name="model">One of its running topologies.</param>
    /// <param name="members">Its members.</param>
    /// <param name="availableMemory">In bytes.</param>
    public static TimeLoss? FindLimit(TestBed model, IReadOnlyList<PoolMember> members, long availableMemory)
    {
        if (members.Count >= model.Options.PoolSize)
        {
            return new TimeLoss("its pool of topologies was full", $"Raise {Setting}.");
        }

        var starts = members.Count(member => member.Cost is null) + 1;
        if (availableMemory / starts < model.Topology.Instances.Count * model.Options.ReservedMemoryPerInstance)
        {
            return new TimeLoss(
                "there was no memory for another topology",
                $"If its servers need less, lower Tests:{nameof(TestOptions.ReservedMemoryPerInstance)}.");
        }

        return null;
    }

    /// <summary>Returns why the tests of a topology have taken turns, when no pool has given a reason.</summary>
    public static TimeLoss ExplainTurns(TestBed testBed)
    {
        if (testBed.SharesData)
        {
            return new TimeLoss("some of them need the shared data to themselves", "Give those a fixture without TestsShareData.");
        }

        if (FindObstacle(testBed, isExclusive: false) is { } obstacle)
        {
            return Describe(obstacle);
        }

        if (testBed.HasSeveralFixtures && testBed.Options.PoolSize is null or 1)
        {
            return new TimeLoss(
                "equal fixtures share one topology",
                $"To give parallel classes a topology each, set {Setting}, as in ARMADILLO_TESTS__POOL_SIZE=8.");
        }

        return new TimeLoss(
            "they use the same instance of the fixture",
            $"With {Setting}, classes that each have an instance, as from IClassFixture, run in parallel.");
    }

    public static TimeLoss Describe(string obstacle) => new(obstacle, "Tests that ask only for an isolated resource run in parallel.");
}
