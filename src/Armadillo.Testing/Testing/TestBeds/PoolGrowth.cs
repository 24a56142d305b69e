using Armadillo.Testing.Hints;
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
            return TimeLoss.FullPool;
        }

        var starts = members.Count(member => member.Cost is null) + 1;
        if (availableMemory / starts < model.Topology.Instances.Count * model.Options.ReservedMemoryPerInstance)
        {
            return TimeLoss.NoMemory;
        }

        return null;
    }

    /// <summary>Returns why the tests of a topology have taken turns, when no pool has given a reason.</summary>
    public static TimeLoss ExplainTurns(TestBed testBed)
    {
        if (testBed.SharesData)
        {
            return TimeLoss.ExclusiveTests;
        }

        if (FindObstacle(testBed, isExclusive: false) is { } obstacle)
        {
            return TimeLoss.OfTurns(obstacle);
        }

        if (testBed.HasSeveralFixtures && testBed.Options.PoolSize is null or 1)
        {
            return TimeLoss.OneTopology;
        }

        return TimeLoss.OneFixture;
    }
}
