using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class OneTimePointServer : ScenarioServer;

[TopologyTests]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class OneTimePoint(OneTimePointServer fixture)
{
    [OneTimeSetUp]
    public async Task SetAsync()
    {
        await fixture.FailurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail2Always");
        await fixture.Server.RestartAsync();
        await fixture.FailurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    }

    [Test]
    [Repeat(2)]
    public async Task Holds() =>
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await fixture.FailurePoints.ListAsync(fixture.Server)));
}

[TopologyTests]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
[RequiresFailurePoints]
public sealed class OneTimeRequirement(ReleaseBuild fixture)
{
    [OneTimeSetUp]
    public void BeforeAll() => Check.True(fixture is null);

    [Test]
    public void Is_skipped() => Check.True(fixture is null);

    [OneTimeTearDown]
    public void AfterAll() => TestContext.Progress.WriteLine($"torn down without a set-up on {fixture.Server.Name}");
}

[TopologyTests]
public sealed class RecordedFailure(ReleaseBuild fixture)
{
    [Test]
    public Task Comes_before_a_failure_point() => Assert.MultipleAsync(async () =>
    {
        Assert.That(fixture.Servers, Is.Empty, "on purpose");
        await fixture.FailurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    });
}

[TopologyTests]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class OneTimePointOnReleaseBuild(ReleaseBuild fixture)
{
    [OneTimeSetUp]
    public Task SetAsync() => fixture.FailurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");

    [Test]
    public void Is_skipped() => Check.True(fixture is null);
}
