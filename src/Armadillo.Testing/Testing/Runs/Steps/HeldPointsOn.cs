using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Turns on the failure points of the test's fixture and set-ups, when everything else is ready for the test.</summary>
internal sealed class HeldPointsOn(TestBed testBed, Topology topology, IReadOnlyList<SetUp> setUps, LeasedTest test, bool isShared)
    : RestoringStep
{
    public override Task BeginAsync()
    {
        foreach (var name in ListSetUpsWithLostPoints())
        {
            test.Report($"the failure points from the set-up of {name} are not set, because fresh servers have replaced theirs. "
                + "Set them in OnStartedAsync of the fixture, which runs again for fresh servers");
        }

        return isShared ? Task.CompletedTask : topology.Parts.HeldFailurePoints.TurnOnAsync(setUps, test.CancellationToken);
    }

    public override Task RestoreAsync(TestEnd end) => Task.CompletedTask;

    private IEnumerable<string> ListSetUpsWithLostPoints() =>
        from setUp in setUps
        where setUp.HasUsedEarlierTopology(testBed)
        where setUp.TopologiesWithFailurePoints.Any(used => used != topology && used.Parts.HeldFailurePoints.HasAnyOf(setUp))
        select setUp.Name;
}
