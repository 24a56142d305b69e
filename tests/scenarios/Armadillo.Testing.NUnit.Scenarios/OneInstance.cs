using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class OneInstanceServer : ScenarioServer;

/// <summary>NUnit's own life cycle: one class instance for all tests, with one-time methods, disposed while the server still runs.</summary>
[TopologyTests]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class OneInstance(OneInstanceServer fixture, IFailurePoints failurePoints, Greeting greeting) : IDisposable
{
    private int _tests;

    [OneTimeSetUp]
    public async Task BeforeAllAsync() => await fixture.Server.GetAsync("/_api/version");

    [SetUp]
    public async Task BeforeEachAsync() => await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");

    [Test]
    public async Task A_first()
    {
        _tests++;
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));
        Check.Equal("hello from the assembly", greeting.Text);
    }

    [Test]
    public void B_second() => Check.Equal(1, _tests);

    [TearDown]
    public async Task AfterEachAsync() =>
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));

    [OneTimeTearDown]
    public async Task AfterAllAsync() => await fixture.Server.GetAsync("/_api/version");

    public void Dispose() => TestContext.Progress.WriteLine($"disposed while its server is {fixture.Server.Instance.State}");
}

/// <summary>A class instance for all tests cannot have services that belong to one test.</summary>
[TopologyTests]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class OneInstanceAsksForATest(OneInstanceServer fixture, ITestRun run)
{
    [Test]
    public void Fails_with_a_hint_to_register_it() => Check.True(fixture is null && run is null);
}

public sealed class ServerThatCannotStart : ScenarioServer
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => base.Configure(spec) with
    {
        Options = StartupOptions.None.With("emulator.exit-during-start", "28"),
    };
}

[TopologyTests]
public sealed class FailingStart(ServerThatCannotStart fixture)
{
    [Test]
    public void First() => Check.True(fixture is not null);

    [Test]
    public void Second() => Check.True(fixture is not null);
}

/// <summary>Classes that share the fixtures of the assembly.</summary>
public abstract class SharedFixtures(SharedServer fixture, ITestRun run)
{
    [Test]
    public void Test() => run.WriteOutput($"process {fixture.Server.Instance.LastProcess}");
}

public sealed class SharedServer : ScenarioServer;

[TopologyTests(SharesFixtures = true)]
public sealed class SharedFixturesOne(SharedServer fixture, ITestRun run) : SharedFixtures(fixture, run);

[TopologyTests(SharesFixtures = true)]
public sealed class SharedFixturesOther(SharedServer fixture, ITestRun run) : SharedFixtures(fixture, run);
