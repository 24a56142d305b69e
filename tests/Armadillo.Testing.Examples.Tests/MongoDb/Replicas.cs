using Armadillo.Testing;
using Armadillo.Testing.MongoDb;

namespace Examples.MongoDb.Replicas;

#region docs/servers/mongodb.md
public sealed class ReplicaSet : MongoDbFixture
{
    protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Members = 3 };
}

public sealed class FailoverTests(MongoDbServer mongo, Topology topology, IFaults faults) : IClassFixture<ReplicaSet>
{
    [Fact]
    public async Task An_isolated_primary_is_replaced()
    {
        var old = await mongo.WaitForPrimaryAsync();
        await using var partition = await faults.IsolateAsync(old);

        Assert.NotSame(old, await topology.WaitForNewLeaderAsync(old));
    }
}
#endregion
