using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class DependentServer : ScenarioServer;

/// <summary>Uses the dependencies of NUnit 5.</summary>
[TopologyTests]
public sealed class Dependent(DependentServer fixture, IFailurePoints failurePoints)
{
    private static bool _hasRun;

    [Test]
    [DependsOnTest(nameof(B_runs_first))]
    public async Task A_runs_second()
    {
        Check.True(_hasRun);
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
    }

    [Test]
    public async Task B_runs_first()
    {
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        _hasRun = true;
    }
}

[TopologyTests]
[DependsOnFixture(typeof(Dependent))]
public sealed class DependentClass(DependentServer fixture)
{
    [Test]
    public void Never_runs() => Check.True(fixture is null);
}
