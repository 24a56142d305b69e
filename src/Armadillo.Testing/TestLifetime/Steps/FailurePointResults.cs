using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Clears the failure points that a test has set on instances, and fails it for those that never acted.</summary>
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
            if (points.Count == 0)
            {
                continue;
            }

            await turn.CleanUpAsync(end, token => ClearAsync(instance, points, token)).ConfigureAwait(false);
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
            points.Where(point => point is { WasMissed: true, Fail.IsOptional: false }).ToList()
                .ForEach(point => end.Problems.Add(new FailurePointNotHitException(point)));
        }
    }

    private async Task ClearAsync(Instance instance, List<ActiveFailurePoint> points, CancellationToken cancellationToken)
    {
        if (points.OfType<ApplicationFailurePoint>().FirstOrDefault(point => point.IsHolding) is { } holding)
        {
            // The held request would go on during the reset or the next test. The cleanup starts the application again.
            await instance.Parts.Stop.KillIfRunningAsync(cancellationToken).ConfigureAwait(false);
            turn.Run.WriteOutput($"[{turn.Topology.Name}] {instance.Name} stopped, because the {holding} still held a caller");
        }

        if (instance.State == InstanceState.Suspended && points.OfType<ServerFailurePoint>().Any(point => point.IsSet))
        {
            await instance.ResumeAsync(cancellationToken).ConfigureAwait(false);
        }

        await instance.FailurePoints.RemoveAsync(points, cancellationToken).ConfigureAwait(false);
    }
}
