using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
#if (isXunit)
using Xunit;
#endif
#if (framework == "nunit")
using NUnit.Framework;
#endif
#if (framework == "mstest")
using Microsoft.VisualStudio.TestTools.UnitTesting;
#endif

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
    [RequiresFailurePoints] // Skips the test on a release build of arangod.
    public async Task An_insert_fails_at_the_failure_point()
    {
        var coordinator = cluster.Coordinators[0];
        await coordinator.CreateCollectionAsync("orders");
        var leader = (await cluster.Cluster.GetShardsAsync("orders"))[0].Leader!;

        await failurePoints.SetAsync(leader, "RocksDBCollection::insertFail1Always");

#if (framework == "nunit")
        await Assert.ThatAsync(() => coordinator.InsertAsync("orders", new JsonObject()), Throws.TypeOf<ArangoRequestException>());
#else
        await Assert.ThrowsAsync<ArangoRequestException>(() => coordinator.InsertAsync("orders", new JsonObject()));
#endif
    }
}
