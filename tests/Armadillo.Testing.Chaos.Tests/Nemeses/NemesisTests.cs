using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Tests.Runs;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Nemeses;

public sealed class NemesisTests(Nodes nodes) : IClassFixture<Nodes>
{
    [Fact]
    public async Task Each_target_hits_its_servers()
    {
        Assert.Single(await SuspendAsync(Target.One));
        Assert.Equal(["proxy"], await SuspendAsync(Target.One.Of("proxy")));
        Assert.Equal(["node-2"], await SuspendAsync(Target.Leader));
        Assert.Equal(["node", "node"], (await SuspendAsync(Target.Minority)).Select(name => nodes[name].Role));
        Assert.Equal(["node", "node", "node"], (await SuspendAsync(Target.Majority)).Select(name => nodes[name].Role));
        Assert.Equal(["node-1", "node-2", "node-3", "node-4", "node-5"], await SuspendAsync(Target.Role("node")));
        Assert.Equal(["node-4", "proxy"], await SuspendAsync(Target.Servers("proxy", "node-4")));
        Assert.Equal(6, (await SuspendAsync(Target.All)).Count);

        Task<List<string>> SuspendAsync(Target target) => ObserveAsync(
            Nemesis.Suspend(target),
            () => nodes.Topology.Instances.Where(instance => instance.State == InstanceState.Suspended).Select(instance => instance.Name));
    }

    [Fact]
    public async Task Each_shape_cuts_its_links()
    {
        var among = Target.Role("node");

        Assert.Equal(["partition 6"], await CutAsync(Nemesis.Partition(Target.Leader)));
        Assert.Equal(["partition 5"], await CutAsync(Nemesis.PartitionIntoHalves(among)));
        Assert.Equal(["partition 4"], await CutAsync(Nemesis.PartitionWithBridge(among)));
        Assert.Equal(["partition 2", "partition 3", "partition 3"], await CutAsync(Nemesis.PartitionIntoRing(among)));
        Assert.Equal(Enumerable.Repeat("delay 2", 10), await CutAsync(Nemesis.Delay(Target.Leader, TimeSpan.FromSeconds(1))));

        Task<List<string>> CutAsync(Nemesis nemesis) =>
            ObserveAsync(nemesis, () => nodes.Topology.Faults.Active.Select(fault => $"{fault.Kind} {fault.Instances.Count}").Order());
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(9)]
    public void In_a_ring_each_server_reaches_a_majority_of_its_own(int size)
    {
        int[] servers = [.. Enumerable.Range(0, size)];

        var cuts = PartitionShapes.Ring(servers).SelectMany(cut => cut.Other.Select(other => (cut.One[0], other))).ToHashSet();

        var reached =
            Array.ConvertAll(servers, one => servers.Where(other => !cuts.Contains((one, other)) && !cuts.Contains((other, one))));
        Assert.All(reached, others => Assert.InRange(others.Count(), (size / 2) + 1, Math.Min(size - 1, (size / 2) + 2)));
        Assert.Distinct(reached.Select(others => string.Join(',', others)));
    }

    [Fact]
    public void A_partition_of_all_servers_leaves_no_link() => Assert.Equal(
        ["a|bc", "b|c"], PartitionShapes.Separate(['a', 'b', 'c'], "abc").Select(cut => $"{new string(cut.One)}|{new string(cut.Other)}"));

    [Fact]
    public async Task Faults_that_hit_the_same_server_combine()
    {
        var nemesis = Nemesis.Together(Nemesis.Suspend(Target.Leader), Nemesis.Kill(Target.All), Nemesis.Suspend(Target.All));

        var states = await ObserveAsync(nemesis, () => nodes.Topology.Instances.Select(instance => $"{instance.State}").Distinct());

        Assert.Equal(["Stopped"], states);
        Assert.All(nodes.Topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));
    }

    [Fact]
    public async Task A_target_that_the_topology_lacks_is_refused_before_the_run()
    {
        const string Servers = "Topology 'system' runs node-1, node-2, node-3, node-4, node-5 (role 'node'); proxy (role 'proxy').";

        Assert.Equal(
            $"The target \"a minority of the role 'proxy'\" needs a role with at least three servers. {Servers}",
            await GetErrorAsync(Nemesis.Kill(Target.Minority.Of("proxy"))));
        Assert.Equal(
            $"A partition into a ring needs at least 4 servers, not 3. {Servers}",
            await GetErrorAsync(Nemesis.PartitionIntoRing(Target.Majority)));
        Assert.Contains("with these names", await GetErrorAsync(Nemesis.Kill(Target.Servers("proxy", "nod-1"))), StringComparison.Ordinal);
        Assert.Contains("AllowDiskFaults", await GetErrorAsync(Nemesis.FillDisk(Target.One)), StringComparison.Ordinal);

        async Task<string> GetErrorAsync(Nemesis nemesis) => (await Assert.ThrowsAsync<InvalidOperationException>(
            () => Chaos.On(nodes.Topology).With(nemesis).Run(new Store().Set).CheckAsync(Once, Quick))).Message;
    }

    private async Task<List<string>> ObserveAsync(Nemesis nemesis, Func<IEnumerable<string>> observe)
    {
        List<string> seen = [];
        var observed = Nemesis.Together(nemesis.AllowNoEffect(), Do("looking", () => seen.AddRange(observe())));
        await Chaos.On(nodes.Topology).With(observed).Run(new Store().Set).CheckAsync(Once, Quick);
        return seen;
    }
}
