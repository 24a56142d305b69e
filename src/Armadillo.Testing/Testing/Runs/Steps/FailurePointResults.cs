using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Clears the failure points that a test has set on instances, and fails it for those that acted too seldom.</summary>
internal sealed class FailurePointResults(Topology topology, LeasedTest test, StepCleanup cleanup) : RestoringStep
{
    private List<ActiveFailurePoint> _ofFixture = [];

    public override Task BeginAsync()
    {
        _ofFixture = [.. topology.Instances.SelectMany(instance => instance.FailurePoints.Points)];
        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        foreach (var instance in topology.Instances)
        {
            var points = instance.FailurePoints.Points.Except(_ofFixture).ToList();
            if (points.Count == 0)
            {
                continue;
            }

            await cleanup.RunAsync(end, $"clearing the failure points of {instance.Name}", token => ClearAsync(instance, points, token))
                .ConfigureAwait(false);
            if (cleanup.Crash is null)
            {
                Report(points, end, test.Run);
            }
        }
    }

    /// <summary>A test that has failed or was skipped may not have got as far as its points.</summary>
    public static void Report(IReadOnlyList<ActiveFailurePoint> points, TestEnd end, ITestRun run)
    {
        var hasPassed = end.Outcome == TestOutcome.Passed;
        foreach (var point in points.Where(point => point.Shortfall is not null))
        {
            if (hasPassed)
            {
                end.Problems.Add(new FailurePointNotHitException(point));
            }
            else if (!point.WasMissed)
            {
                run.WriteOutput(point.DescribeShortfall());
            }
        }
    }

    private async Task ClearAsync(Instance instance, List<ActiveFailurePoint> points, CancellationToken cancellationToken)
    {
        if (points.OfType<ApplicationFailurePoint>().FirstOrDefault(point => point.IsHolding) is { } holding)
        {
            // The held request would go on during the reset or the next test. The cleanup starts the application again.
            await instance.Parts.Stop.KillIfRunningAsync(cancellationToken).ConfigureAwait(false);
            test.WriteLine($"{instance.Name} stopped, because the {holding} still held a caller");
        }

        if (instance.State == InstanceState.Suspended && points.OfType<ServerFailurePoint>().Any(point => point.IsSet))
        {
            await instance.ResumeAsync(cancellationToken).ConfigureAwait(false);
        }

        await instance.FailurePoints.RemoveAsync(points, cancellationToken).ConfigureAwait(false);
    }
}
