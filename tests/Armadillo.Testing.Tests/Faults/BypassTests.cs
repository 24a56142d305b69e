using System.Globalization;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>Who a fault applies to, and instances that reach each other without their link.</summary>
public sealed class BypassTests : IAsyncLifetime
{
    private readonly TestSeries<Callers> _series = new(static () => new Callers());

    private Topology Topology => _series.Fixture.Topology;

    private Instance Echo => Topology["echo"];

    private Instance Linked => Topology["linked"];

    /// <summary>Connects, from a child process, to the port that it is told later, as to an address that a peer advertises.</summary>
    private Instance Learner => Topology["learner"];

    public Task InitializeAsync() => _series.Fixture.StartAsync();

    public Task DisposeAsync() => _series.DisposeAsync().AsTask();

    [Fact]
    public async Task A_fault_is_refused_when_the_instances_are_connected_directly()
    {
        await TellAsync(Echo.Endpoint!.Port);

        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => Topology.Faults.IsolateAsync(Echo));

        Assert.StartsWith(
            $"Traffic would go around the isolation of echo: learner is connected to port {Echo.Endpoint.Port} of echo directly instead of "
                + $"its link at port {Echo.PeerEndpoint!.Port}. Use placeholders such as {{echo:address}}",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Empty(Topology.Faults.Active);
        await Assert.ThrowsAsync<IneffectiveFaultException>(() => Topology.Faults.DropAsync(Echo));

        // These do not concern the learner.
        await using var block = await Topology.Faults.BlockAsync(Linked, Echo);
        await using var drop = (await Topology.Faults.DropAsync(Echo.Connections.FromTests())).AllowNoEffect();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_direct_connection_that_is_opened_during_a_fault_fails_the_test(bool isHealedByTest)
    {
        var (_, problems) = await _series.TryRunAsync(
            async () =>
            {
                var fault = await Topology.Faults.PartitionAsync([Echo], [Linked, Learner]);
                await TellAsync(Echo.Endpoint!.Port);
                await (isHealedByTest ? fault.DisposeAsync() : default);
            },
            [_series.Fixture]);

        var problem = Assert.IsType<IneffectiveFaultException>(Assert.Single(problems));
        Assert.Contains("partition of echo from linked, learner: learner is connected to port", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_to_a_port_that_no_spec_names_is_found()
    {
        var spec = EchoClient.Server with { Name = "hidden", Arguments = ["--echo", "0"] };
        var hidden = await Topology.AddInstanceAsync(spec.ToInstanceSpec());
        var port = int.Parse(hidden.Log.Tail(1)[0].Text.Split(' ')[^1], CultureInfo.InvariantCulture);
        await TellAsync(port);

        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => Topology.Faults.IsolateAsync(hidden));

        Assert.Contains($"connected to port {port} of hidden, which its spec does not name", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_instance_that_was_given_the_direct_port_is_found_without_a_connection()
    {
        var unused = await Topology.AddInstanceAsync((EchoClient.Server with { Name = "unused" }).ToInstanceSpec());
        var rare = await Topology.AddInstanceAsync(Shells.Shell("rare", $"exec sleep 1000 # http://{unused.Endpoint!.Authority}/"));

        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => Topology.Faults.BlockAsync(rare, unused));

        Assert.Contains($"rare is configured to use port {unused.Endpoint.Port} of unused", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public Task An_isolation_spares_the_tests_and_holds_an_instance_that_uses_their_port() => _series.RunAsync(async () =>
    {
        await TellAsync(Echo.ClientEndpoint!.Port);

        await using var fault = await Topology.Faults.IsolateAsync(Echo);

        await Workbench.WaitUntilAsync(() => fault.AffectedConnections == 2, "both instances should be affected");
        Assert.True(await EchoClient.WorksAsync(Echo.ClientEndpoint));
        Assert.True(await EchoClient.WorksAsync(Echo.PeerEndpoint));
        Assert.Equal(2, fault.AffectedConnections);
    });

    [Fact]
    public Task A_fault_of_the_tests_spares_instances_and_the_other_way_round() => _series.RunAsync(async () =>
    {
        await Topology.WaitAsync(Linked.NewLogLine("answer"), Linked, TimeSpan.FromMinutes(1));
        using var direct = await EchoClient.ConnectAsync(Echo);

        // As a client does that learns the addresses of a cluster from its servers.
        using var discovered = await EchoClient.ConnectAsync(Echo.PeerEndpoint);

        var ofInstance = await Topology.Faults.ResetConnectionsAsync(Echo.Connections.From(Linked));
        Assert.True(await direct.WorksAsync());
        Assert.True(await discovered.WorksAsync());
        var ofTests = await Topology.Faults.ResetConnectionsAsync(Echo.Connections.FromTests());

        Assert.Equal((1, 2), (ofInstance.AffectedConnections, ofTests.AffectedConnections));
    });

    [Fact]
    public async Task A_fault_between_instances_that_have_never_talked_fails_the_test()
    {
        var (_, problems) = await _series.TryRunAsync(
            async () =>
            {
                await Topology.WaitAsync(Linked.NewLogLine("answer"), Linked, TimeSpan.FromMinutes(1));
                await Topology.Faults.PartitionAsync([Echo], [Learner]);
                await Topology.Faults.BlockAsync(from: Echo, to: Linked);
            },
            [_series.Fixture]);

        Assert.Equal(2, problems.Count);
        Assert.All(problems, problem => Assert.Matches("have not connected to each other.*AllowNoEffect", problem.Message));
    }

    [Fact]
    public async Task A_partition_of_instances_that_have_talked_earlier_is_only_mentioned()
    {
        var output = await _series.RunAsync(async () =>
        {
            await Topology.WaitAsync(Linked.NewLogLine("answer"), Linked, TimeSpan.FromMinutes(1));
            await Linked.KillAsync();
            await Workbench.WaitUntilAsync(() => Topology.Parts.Links!.ConnectionCount == 0, "the connection should close");
            await Topology.Faults.PartitionAsync([Echo], [Linked]);
        });

        Assert.Contains("The partition of echo from linked had no effect.", output, StringComparison.Ordinal);
    }

    private async Task TellAsync(int port)
    {
        var answered = Learner.NewLogLine("answer");
        var path = Path.Combine(Learner.Directories.Data, "port");
        await File.WriteAllTextAsync(path + ".new", $"{port}");
        File.Move(path + ".new", path);
        await Topology.WaitAsync(answered, Learner, TimeSpan.FromMinutes(1));
    }

    [AllowLinkFaults]
    private sealed class Callers() : SystemFixture(
        EchoClient.Server,
        new ServerSpec(Workbench.MisbehaverPath, "--ask", "{echo:port}") { Name = "linked" },
        new ServerSpec("sh", "-c", Script, Workbench.MisbehaverPath, "{data}/port") { Name = "learner", ResetDataDirectory = false })
    {
        private const string Script = """until [ -e "$1" ]; do sleep 0.02; done; "$0" --ask $(cat "$1") & wait""";

        protected override void ConfigureServices(IServiceCollection services) => QuietFixtures.Configure(services);
    }
}
