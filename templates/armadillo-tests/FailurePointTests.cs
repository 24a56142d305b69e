using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;

namespace ServerTests1;

#if (isXunit)
public sealed class FailurePointTests(ClusterFixture cluster, IFailurePoints failurePoints) : IClassFixture<ClusterFixture>
#endif
#if (framework == "nunit")
[TopologyTests]
public sealed class FailurePointTests(ClusterFixture cluster, IFailurePoints failurePoints)
#endif
#if (framework == "tunit")
public sealed class FailurePointTests(ClusterFixture cluster, IFailurePoints failurePoints)
#endif
#if (framework == "mstest")
[TopologyTests]
public sealed partial class FailurePointTests(ClusterFixture cluster, IFailurePoints failurePoints)
#endif
{
#if (isXunit)
    [Fact]
#endif
#if (framework == "nunit" || framework == "tunit")
    [Test]
#endif
#if (framework == "mstest")
    [TestMethod]
#endif
    public async Task An_insert_fails_once_with_a_write_conflict()
    {
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders");

        await failurePoints.SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict.Once());

#if (framework == "nunit")
        await Assert.ThatAsync(() => coordinator.InsertAsync("orders", new JsonObject()), Throws.TypeOf<ArangoRequestException>());
#else
        await Assert.ThrowsAsync<ArangoRequestException>(() => coordinator.InsertAsync("orders", new JsonObject()));
#endif
        await coordinator.InsertAsync("orders", new JsonObject());
    }
}
