namespace Armadillo.Testing.Tests.Topologies;

/// <summary>Settings that repeat a run with more evidence.</summary>
public sealed class LifecycleSettingsTests
{
    [Fact]
    [Needs("valgrind")]
    public async Task Chosen_servers_run_under_valgrind()
    {
        await using var container = new TestServiceContainer(options => (options.Lifecycle.Wrapper, options.Lifecycle.WrappedServers) = (ServerWrapper.Valgrind, "other, chosen"));
        using var plan = await container.Starter.PlanAsync(Shells.Topology(Shells.Shell("chosen", "exit 0"), Shells.Shell("plain", "exit 0")));

        Assert.Equal(["valgrind", "sh"], plan.Instances.Select(instance => Path.GetFileName(instance.Program)));
        Assert.Equal("/bin/sh", plan.Instances[0].Arguments[^3]);
        Assert.Equal(plan.Instances[1].Spec.StartTimeout * 10, plan.Instances[0].Spec.StartTimeout);
    }

    [Fact]
    [Needs("root")]
    [Needs("node", "tcpdump")]
    public async Task Traffic_is_recorded_from_the_first_packet_on()
    {
        await using var container = new TestServiceContainer(options => options.Lifecycle.CaptureTraffic = true);
        var server = new ServerSpec("node", "-e", "require('http').createServer((request, response) => response.end('hello recorder')).listen({port}, '127.0.0.1')") { Readiness = Condition.Http("/first") };
        await using var topology = await container.Starter.StartAsync(server);
        var file = Path.Combine(topology["traffic"].Directories.Data, "traffic.pcap0");
        await topology.RemoveInstanceAsync(topology["traffic"]);

        Assert.Contains("GET /first", await File.ReadAllTextAsync(file, System.Text.Encoding.Latin1), StringComparison.Ordinal);
    }
}
