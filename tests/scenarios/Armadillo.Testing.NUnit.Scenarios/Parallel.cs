using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class ParallelServer : ScenarioServer;

/// <summary>Parallel tests of one class instance. Each has exclusive access to the topology.</summary>
[TopologyTests]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class Parallel(ParallelServer fixture, IFailurePoints failurePoints)
{
    [Test]
    public async Task Sees_only_its_own_failure_point([Range(1, 6)] int number)
    {
        string[] kinds = ["insert", "modify", "remove"];
        var mine = $"RocksDBCollection::{kinds[number % 3]}Fail{(number % 2) + 1}Always";
        await failurePoints.SetAsync(fixture.Server, mine);
        for (var look = 0; look < 10; look++)
        {
            Check.Equal(mine, string.Join(",", await failurePoints.ListAsync(fixture.Server)));
        }
    }
}
