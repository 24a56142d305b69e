using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Topologies;

namespace Armadillo.Testing.Tests.Runs;

public sealed class LeaderStateTests
{
    [Fact]
    public async Task After_a_promotion_without_a_fault_the_next_test_gets_a_fresh_topology()
    {
        await using var tests = Create(Electorate.Create());

        var output = await tests.RunAsync(() => Electorate.Promote(tests.Fixture["node-2"]));

        Assert.Contains(
            "the leader of 'node' was node-1 before the test, and now node-1 and node-2 claim to lead; the next test gets a fresh topology",
            output,
            StringComparison.Ordinal);
        await tests.RunAsync(async () => Assert.Equal("node-1", (await tests.Fixture.WaitForLeaderAsync()).Name));
    }

    [Theory]
    [InlineData(false, "node-1")]
    [InlineData(true, "node-2")]
    public async Task Another_leader_stays_only_when_the_spec_allows_it(bool mayChange, string expected)
    {
        await using var tests = Create(Electorate.Create() with { LeaderMayChange = mayChange });

        await tests.RunAsync(() =>
        {
            Electorate.Demote(tests.Fixture["node-1"]);
            Electorate.Promote(tests.Fixture["node-2"]);
        });

        await tests.RunAsync(async () => Assert.Equal(expected, (await tests.Fixture.WaitForLeaderAsync()).Name));
    }

    [Fact]
    public async Task A_cluster_that_stays_without_a_leader_is_replaced()
    {
        await using var tests = Create(Electorate.Create() with { LeaderMayChange = true });

        var output = await tests.RunAsync(() => Electorate.Demote(tests.Fixture["node-1"]));

        Assert.Contains("and now none claims to lead; the next test gets a fresh topology", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cleanup_waits_for_the_election_after_it_has_healed_the_faults()
    {
        var refusals = 0;
        var elected = Condition.When("it leads", (context, _) =>
            new((context.Target.Name == "node-1" && Interlocked.Decrement(ref refusals) < 0, "")));
        await using var tests = Create(Electorate.Create() with { Leader = elected });
        await tests.Fixture.StartAsync();
        var topology = tests.Fixture.Topology;

        await tests.RunAsync(async () =>
        {
            await topology.Faults.KillAsync(topology["node-1"]);
            refusals = 3;
        });

        Assert.Equal(-1, refusals);
        await tests.RunAsync(() => Assert.Same(topology, tests.Fixture.Topology));
    }

    [Fact]
    public async Task A_cluster_that_had_no_leader_needs_none_afterwards()
    {
        await using var tests = Create(Electorate.Create() with { Leader = Condition.FileHasContent("missing") });
        await tests.Fixture.StartAsync();
        var topology = tests.Fixture.Topology;

        Assert.Equal("", await tests.RunAsync(() => { }));

        await tests.RunAsync(() => Assert.Same(topology, tests.Fixture.Topology));
    }

    [Fact]
    public async Task Each_role_is_checked_for_itself()
    {
        await using var tests = Create(Electorate.Create("a"), Electorate.Create("b"));

        var output = await tests.RunAsync(() => Electorate.Promote(tests.Fixture["b-3"]));

        Assert.StartsWith("[system] the leader of 'b' was b-1", Assert.Single(output.Split('\n')), StringComparison.Ordinal);
    }

    private static TestSeries<Cluster> Create(params ITopologySpec[] servers) => new(() => new Cluster(servers));

    private sealed class Cluster(ITopologySpec[] servers) : SystemFixture(servers);
}
