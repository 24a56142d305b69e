using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Scenarios;

/// <summary>Requests every kind of service. The fixture is not declared to the test framework; it belongs to the assembly.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Injecting(
    ScenarioAgency fixture,
    IAgency agency,
    IFaults faults,
    IFailurePoints failurePoints,
    ICrashReports crashes,
    ILogger<Injecting> logger,
    Greeting greeting,
    ScopedService scopedService,
    Clerk clerk,
    ITestRun run)
{
    [Test]
    public async Task A_gets_all_of_them()
    {
        await agency.SetAsync("arango/Testing/injected", "yes");
        Check.Equal("yes", (await fixture.Agency.ReadAsync("arango/Testing/injected"))!.ToString());
        await agency.DeleteAsync("arango/Testing/injected");
        Check.Empty(faults.Active);
        Check.True(await failurePoints.AreAvailableAsync());
        Check.Empty(crashes.All);
        Check.True(logger.IsEnabled(LogLevel.Critical));
        Check.Equal("hello from the assembly", greeting.Text);
        Check.True(ScenarioServices.MinimumThreads > Environment.ProcessorCount, "the run began without threads for its start");
        Check.True(!scopedService.IsDisposed);
        Check.Equal(nameof(A_gets_all_of_them), run.Test.MethodName);
        Check.True(clerk.Run == run && clerk.Agency.Topology == fixture.Topology);
        FirstTest.Fixture = fixture;
        FirstTest.ScopedService = scopedService;
    }

    [Test]
    public void B_gets_the_same_fixture_and_a_scoped_service_of_its_own()
    {
        Check.True(FirstTest.Fixture == fixture);
        Check.True(FirstTest.ScopedService != scopedService && FirstTest.ScopedService!.IsDisposed);
    }

    private static class FirstTest
    {
        public static ScenarioAgency? Fixture { get; set; }

        public static ScopedService? ScopedService { get; set; }
    }
}

/// <summary>Requests a service that is not registered.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class InjectingUnknown(ScenarioAgency fixture, IUnknownService unknown)
{
    [Test]
    public void Fails_with_a_hint_to_register_it() => Check.True(fixture is null && unknown is null);
}
