using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Turns off the failure points of fixtures and set-ups, so that they do not break the preparation of the test. The kit turns them off
/// again before the cleanup, with those of the test.
/// </summary>
internal sealed class HeldPointsOff(HeldFailurePoints points, IReadOnlyList<SetUp> setUps, LeasedTest test, StepCleanup cleanup)
    : RestoringStep
{
    public override Task BeginAsync() => points.TurnOffAllAsync(test.CancellationToken);

    /// <summary>This is the last step of a reset, after which the test goes on.</summary>
    public override Task RestoreAsync(TestEnd end) =>
        cleanup.RunAsync(end, "setting the failure points of the set-up", token => points.TurnOnAsync(setUps, token));

    public override Task EndAsync(TestEnd end) => Task.CompletedTask;
}
