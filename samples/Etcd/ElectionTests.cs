namespace Etcd;

public sealed class ElectionTests(EtcdCluster etcd, Topology topology, IFaults faults) : IClassFixture<EtcdCluster>
{
    [Fact]
    public async Task An_isolated_leader_is_replaced_and_catches_up_when_the_partition_heals()
    {
        var old = await etcd.WaitForLeaderAsync();

        await using (await faults.IsolateAsync(old))
        {
            var leader = await etcd.WaitForNewLeaderAsync(old);
            await topology.WaitForAsync("the majority stores the key", token => leader.TryPutAsync("color", "green", token));

            Assert.Null(await old.GetLocalAsync("color"));
        }

        var color = await topology.WaitForAsync("the old leader has the key", token => old.GetLocalAsync("color", token));
        Assert.Equal("green", color);
    }

    [Fact]
    public async Task A_write_survives_the_death_of_the_leader()
    {
        var old = await etcd.WaitForLeaderAsync();
        await topology.WaitForAsync("the majority stores the key", token => old.TryPutAsync("shape", "round", token));

        await faults.KillAsync(old);

        var leader = await etcd.WaitForLeaderAsync();
        Assert.NotSame(old, leader);
        Assert.Equal("round", await topology.WaitForAsync("the new leader has the key", token => leader.GetLocalAsync("shape", token)));
    }
}
