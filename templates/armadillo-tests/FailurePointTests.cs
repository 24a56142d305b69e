using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.RequestFailures;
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

// The attribute lets failure points select the requests to the servers.
[ObserveConnections]
public sealed class ObservedCluster : ClusterFixture;

#if (isXunit)
public sealed class FailurePointTests(ObservedCluster cluster, IFailurePoints failurePoints) : IClassFixture<ObservedCluster>
#endif
#if (framework == "nunit")
[TopologyTests]
public sealed class FailurePointTests(ObservedCluster cluster, IFailurePoints failurePoints)
#endif
#if (framework == "tunit")
public sealed class FailurePointTests(ObservedCluster cluster, IFailurePoints failurePoints)
#endif
#if (framework == "mstest")
[TopologyTests]
public sealed partial class FailurePointTests(ObservedCluster cluster, IFailurePoints failurePoints)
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
