using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios.Level1;

public abstract class LeasingServer : ScenarioServer
{
    // Fixtures with different options do not share.
    protected override string RootName => nameof(LeasingServer);

    protected override void Configure(TestOptions options) => options.Sharing = TopologySharing.EqualSpecs;
}

public sealed class OneLeasingServer : LeasingServer;

public sealed class OtherLeasingServer : LeasingServer;

/// <summary>
/// Two classes that run at the same time and lease one topology: each test has exclusive access, so none sees the other's failure points.
/// </summary>
public abstract class SharingAll(LeasingServer fixture, IFailurePoints failurePoints, ITestRun run)
{
    [Test]
    public Task A_first() => SetAndLookAsync();

    [Test]
    public Task B_second() => SetAndLookAsync();

    [Test]
    public Task C_third() => SetAndLookAsync();

    private async Task SetAndLookAsync()
    {
        run.WriteOutput($"process {fixture.Server.Instance.LastProcess}");
        var mine = $"{GetType().Name}::{run.Test.MethodName}";
        await failurePoints.SetAsync(fixture.Server, mine);
        for (var look = 0; look < 20; look++)
        {
            Check.Equal(mine, string.Join(",", await failurePoints.ListAsync(fixture.Server)));
        }
    }
}

#if TOPOLOGY_TESTS
[TopologyTests]
#endif
#if NUNIT
[Parallelizable]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class SharingAllOne(OneLeasingServer fixture, IFailurePoints failurePoints, ITestRun run)
    : SharingAll(fixture, failurePoints, run);

#if TOPOLOGY_TESTS
[TopologyTests]
#endif
#if NUNIT
[Parallelizable]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class SharingAllOther(OtherLeasingServer fixture, IFailurePoints failurePoints, ITestRun run)
    : SharingAll(fixture, failurePoints, run);
