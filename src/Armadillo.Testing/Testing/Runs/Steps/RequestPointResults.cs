using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Clears the failure points that a test has set at requests, and fails it for those that acted too seldom or could not. Those of its
/// fixture and its set-ups are turned off until the next test.
/// </summary>
internal sealed class RequestPointResults(Topology topology, BaselineStore baselines, LeasedTest test, StepCleanup cleanup, bool isShared)
    : RestoringStep
{
    public override async Task RestoreAsync(TestEnd end)
    {
        // Not as a part of the cleanup, which is omitted after a crash.
        var points = topology.Parts.Host.RequestPoints.All.Where(BelongsToLease).ToList();
        await Task.WhenAll(points.Select(point => point.StopAsync())).ConfigureAwait(false);
        if (!isShared)
        {
            foreach (var point in points.Where(point => point.HasInterruptedInstance))
            {
                await cleanup.RunAsync(end, $"clearing the {point}", token => StopApplicationsAsync(point, token))
                    .ConfigureAwait(false);
            }
        }

        Report(points, end, test.Run, mayHaveMissed: cleanup.Crash is not null);
        if (test.IsReal && end.Outcome == TestOutcome.Passed && cleanup.Crash is null)
        {
            var token = test.CancellationToken;
            var doubts = await Task.WhenAll(points.Select(point => PointDoubts.FindByControlAsync(point, topology, token)))
                .ConfigureAwait(false);
            foreach (var (point, doubt) in points.Zip(doubts))
            {
                AddDoubt(point, doubt, end);
            }
        }
    }

    /// <summary>Reports the result of each stopped point, once.</summary>
    /// <param name="points">The points.</param>
    /// <param name="end">How the test ended.</param>
    /// <param name="run">The test.</param>
    /// <param name="mayHaveMissed">Whether something else is going to fail the test, and may have kept it from reaching a point.</param>
    public static void Report(IEnumerable<RequestFailurePoint> points, TestEnd end, ITestRun run, bool mayHaveMissed)
    {
        var hasPassed = end.Outcome == TestOutcome.Passed && !mayHaveMissed;
        foreach (var point in points.Where(point => point.IsHeld || point.TryForget()))
        {
            if (point.Problem is { } problem)
            {
                end.Problems.Add(problem);
            }
            else if (point is { Shortfall: not null, IsHeld: false } && hasPassed)
            {
                end.Problems.Add(new FailurePointNotHitException(point));
            }
            else if (point is { Shortfall: not null, IsHeld: false } && end.Outcome != TestOutcome.Skipped)
            {
                // The test has probably failed because the error that it expected did not come.
                run.WriteOutput(point.DescribeShortfall());
            }
            else if (point is { WasMissed: false, Scope.Servers: [{ AdviceOnBypass: [_, ..] advice }, ..] })
            {
                // The hit may be that of the test's own check, while the code under test has gone around the point.
                run.WriteOutput($"The {point} was hit. {advice}");
            }

            if (hasPassed && !point.IsHeld)
            {
                AddDoubt(point, PointDoubts.FindByCallers(point), end);
            }
        }
    }

    private static void AddDoubt(RequestFailurePoint point, Doubt? doubt, TestEnd end)
    {
        if (doubt is not null)
        {
            end.Problems.Add(Doubt.Decide([doubt], text => new FailurePointNotHitException(point.HideSecrets(text)))!);
        }
    }

    private bool BelongsToLease(RequestFailurePoint point)
    {
        if (point.IsHeld)
        {
            return point.IsOn && !isShared;
        }

        return point.Test is null || !test.IsReal ? !isShared : point.Test == test.Run;
    }

    /// <summary>They would repeat the interrupted request during the reset or the next test. The cleanup starts them again.</summary>
    private async Task StopApplicationsAsync(RequestFailurePoint point, CancellationToken cancellationToken)
    {
        var servers = topology.Instances.Where(instance => point.Scope.Servers.Contains(instance.Parts.FailurePoints)).ToList();
        foreach (var application in baselines.GetActive(topology).GetApplications().Intersect(Dependents.Find(topology, servers)))
        {
            await application.Parts.Stop.KillIfRunningAsync(cancellationToken).ConfigureAwait(false);
            test.WriteLine($"{application.Name} stopped, because the {point} still held a request");
        }
    }
}
