using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Clears the failure points that a test has set in applications, and fails it for those that never acted.</summary>
internal sealed class FailurePointResults(Turn turn) : TestStep
{
    private List<ActiveFailurePoint> _ofFixture = [];

    public override Task BeginAsync()
    {
        _ofFixture = [.. turn.Topology.Instances.SelectMany(instance => instance.FailurePoints.Points)];
        turn.AddReset(EndAsync);
        return Task.CompletedTask;
    }

    public override async Task EndAsync(TestEnd end)
    {
        foreach (var instance in turn.IsShared ? [] : turn.Topology.Instances)
        {
            var points = instance.FailurePoints.Points.Except(_ofFixture).ToList();
            if (points.Find(point => point.IsHolding) is { } holding)
            {
                // The held request would go on during the reset or the next test. The cleanup starts the application again.
                await turn.CleanUpAsync(end, instance.Parts.Stop.KillIfRunningAsync).ConfigureAwait(false);
                turn.Run.WriteOutput($"[{turn.Topology.Name}] {instance.Name} stopped, because the {holding} still held a caller");
            }

            instance.FailurePoints.Remove(points);
            if (turn.Crash is null)
            {
                Report(points, end);
            }
        }
    }

    /// <summary>A test that has failed or was skipped may not have got as far as its points.</summary>
    public static void Report(IEnumerable<ActiveFailurePoint> points, TestEnd end)
    {
        if (end.Outcome == TestOutcome.Passed)
        {
            points.Where(point => point is { HitCount: 0, Fail.IsOptional: false }).ToList()
                .ForEach(point => end.Problems.Add(new FailurePointNotHitException(point)));
        }
    }
}
