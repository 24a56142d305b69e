using Armadillo.Testing.Kits;

namespace Armadillo.Testing.RealServers.Tests;

public sealed class EtcdTests : ServerTest
{
    [Fact]
    [Needs("etcd")]
    public async Task After_a_leader_is_killed_a_new_one_takes_over_and_the_old_one_can_rejoin()
    {
        using var http = LoopbackHttp.CreateClient();
        await using var topology = await Starter.StartAsync(Etcd.Cluster());
        var leader = await WaitForLeaderAsync(http, topology, topology.Instances);
        await PutAsync(http, topology, leader, "animal", "armadillo");

        await leader.KillAsync();
        var survivors = topology.Instances.Where(instance => instance != leader).ToList();
        var successor = await WaitForLeaderAsync(http, topology, survivors);
        Assert.NotEqual(leader, successor);
        Assert.Equal("armadillo", await GetAsync(http, topology, successor, "animal"));
        await PutAsync(http, topology, successor, "plant", "agave");

        // The restart waits until the server reports itself healthy.
        await leader.RestartAsync();
        Assert.Equal("armadillo", await GetAsync(http, topology, leader, "animal"));
        Assert.Equal("agave", await GetAsync(http, topology, leader, "plant"));
        Assert.NotNull(await WaitForLeaderAsync(http, topology, topology.Instances));
        Assert.Empty(topology.CrashReports.All);

        var stop = await topology.StopAsync();
        Assert.DoesNotContain(stop.Instances, instance => instance.WasForced);
    }

    [Fact]
    [Needs("etcd")]
    public async Task Killed_members_that_are_healed_one_by_one_restart_together_when_they_need_a_quorum()
    {
        var spec = Etcd.Cluster().ReplaceInstancesInRole(
            "etcd", member => member with { Stop = member.Stop with { Signal = ProcessSignal.Kill } });
        await using var topology = await Starter.StartAsync(spec);
        var kills = await Task.WhenAll(topology.Instances.Select(member => topology.Faults.KillAsync(member)));

        await kills[0].HealAsync();

        Assert.All(topology.Instances, member => Assert.Equal(InstanceState.Running, member.State));
        Assert.All(kills, kill => Assert.True(kill.IsHealed));

        // With two of three, there is a quorum.
        kills = await Task.WhenAll(topology.Instances.Skip(1).Select(member => topology.Faults.KillAsync(member)));
        await kills[0].HealAsync();
        Assert.Equal([kills[1]], topology.Faults.Active);
    }

    private static Task PutAsync(HttpClient http, Topology topology, Instance member, string key, string value) =>
        RetryUntilAnsweredAsync(topology, $"{member.Name} takes {key}", token => Etcd.PutAsync(http, member, key, value, token));

    private static async Task<string?> GetAsync(HttpClient http, Topology topology, Instance member, string key)
    {
        string? value = null;
        await RetryUntilAnsweredAsync(topology, $"{member.Name} gives {key}", async token => value = await Etcd.GetAsync(http, member, key, token));
        return value;
    }

    /// <summary>On a busy machine, etcd may hold an election at any time and reject requests meanwhile.</summary>
    private static Task RetryUntilAnsweredAsync(Topology topology, string what, Func<CancellationToken, Task> ask) => topology.WaitAsync(
        Condition.When(what, async (_, token) =>
        {
            try
            {
                await ask(token);
                return (true, "answered");
            }
            catch (HttpRequestException e)
            {
                return (false, e.Message);
            }
        }),
        TimeSpan.FromSeconds(60));

    /// <summary>A wait as a test author writes it. It ends immediately when a member crashes.</summary>
    private static async Task<Instance> WaitForLeaderAsync(HttpClient http, Topology topology, IReadOnlyList<Instance> members)
    {
        Instance? leader = null;
        await topology.WaitAsync(
            Condition.When($"{members.Count} members name the same leader", async (_, token) =>
            {
                leader = await Etcd.FindLeaderAsync(http, members, token);
                return (leader is not null, leader?.Name ?? "nobody or several");
            }),
            TimeSpan.FromSeconds(60));
        return leader!;
    }
}
