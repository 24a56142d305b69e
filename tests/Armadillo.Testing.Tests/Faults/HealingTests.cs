using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>What is left of faults when they have ended.</summary>
[Slow]
public sealed class HealingTests
{
    [Fact]
    public async Task A_heal_that_fails_fails_the_test_although_the_cleanup_succeeds()
    {
        await using var series = new TestSeries<Fragile>(static () => new Fragile());

        var (_, problems) = await series.TryRunAsync(
            async () =>
            {
                var server = series.Fixture.Topology.Instances[0];
                var marker = Path.Combine(server.Directories.Root, "hang");
                await using (await series.Fixture.Topology.Faults.KillAsync(server))
                {
                    await File.WriteAllTextAsync(marker, "");
                    series.Fixture.Topology.TestDeadline = Deadline.After(TimeSpan.Zero, TimeProvider.System);
                }

                // The server cannot remove it: the cleanup may stop the server before it has run its first command.
                File.Delete(marker);
            },
            [series.Fixture]);

        Assert.StartsWith("The kill of fragile could not be healed: ", Assert.Single(problems).Message, StringComparison.Ordinal);
        Assert.IsType<WaitTimeoutException>(problems[0].InnerException);
    }

    [Fact]
    public async Task An_application_does_not_continue_the_work_of_a_test_after_the_reset()
    {
        await using var series = new TestSeries<Ordering>(static () => new Ordering());
        var system = series.Fixture;
        ProcessIdentity? process = null;

        var output = await series.RunAsync(async () =>
        {
            process = system["app"].LastProcess;
            await using var fault = await system.Topology.Faults.BlockAsync(system["echo"].Connections.From(system["app"]));
            await fault.WaitForEffectAsync();
        });
        Assert.NotEqual(process, process = system["app"].LastProcess);
        await series.RunAsync(async () =>
        {
            await using var fault = await system.Topology.Faults.RefuseConnectionsAsync(system["echo"].Connections.FromTests());
            Assert.False(await EchoClient.WorksAsync(system["echo"].ClientEndpoint));
        });

        Assert.Contains("app stopped after a fault of its connections", output, StringComparison.Ordinal);
        Assert.Equal((InstanceState.Running, process), (system["app"].State, system["app"].LastProcess));
    }

    [Theory]
    [InlineData("app")]
    [InlineData("echo")]
    public async Task An_application_does_not_work_off_what_a_suspension_has_held_after_the_reset(string suspended)
    {
        await using var series = new TestSeries<Ordering>(static () => new Ordering());
        await series.Fixture.StartAsync();
        var app = series.Fixture["app"];
        var process = app.LastProcess;

        var output = await series.RunAsync(() => series.Fixture[suspended].SuspendAsync());
        Assert.NotEqual(process, process = app.LastProcess);
        await series.RunAsync(static () => { });

        Assert.Contains("app stopped after a suspension", output, StringComparison.Ordinal);
        Assert.Equal((InstanceState.Running, process), (app.State, app.LastProcess));
    }

    [Fact]
    public async Task A_suspension_reports_the_requests_that_wait_for_it()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(EchoClient.Server);
        using var client = await EchoClient.ConnectAsync(topology["echo"]);

        var fault = await topology.Faults.SuspendAsync(topology["echo"]);
        await client.SendAsync("hello");
        await fault.WaitForEffectAsync();
        await fault.HealAsync();

        Assert.Equal((1, 5), (fault.AffectedConnections, fault.AffectedBytes));
    }

    [Fact]
    public async Task Healing_a_server_that_needs_nobody_leaves_the_others_killed()
    {
        await using var container = new TestServiceContainer();
        var slow = Shells.Shell("slow", "sleep 1.5; echo up; exec sleep 1000") with { Readiness = Condition.LogLine("up") };
        await using var topology = await container.Starter.StartAsync(Shells.Topology(slow, Shells.Shell("other", "exec sleep 1000")));
        var (kill, other) = (await topology.Faults.KillAsync(topology["slow"]), await topology.Faults.KillAsync(topology["other"]));

        await kill.HealAsync();

        Assert.Equal([other], topology.Faults.Active);
        Assert.Equal(InstanceState.Running, topology["slow"].State);
    }

    [Fact]
    public async Task Healing_a_kill_ends_only_the_partition_that_keeps_the_server_from_getting_ready()
    {
        await using var series = new TestSeries<Ordering>(static () => new Ordering());
        var system = series.Fixture;

        await series.RunAsync(async () =>
        {
            var faults = system.Topology.Faults;
            await faults.PartitionAsync([system["app"]], [system["echo"]]);
            var unrelated = (await faults.PartitionAsync([system["files"]], [system["echo"]])).AllowNoEffect();
            var kill = await faults.KillAsync(system["app"]);

            await kill.HealAsync();

            Assert.Equal([unrelated], faults.Active);
            Assert.Equal(InstanceState.Running, system["app"].State);
        });
    }

    [Fact]
    public async Task Healing_a_member_that_waits_for_its_peer_heals_that_too_and_says_so()
    {
        await using var series = new TestSeries<Pair>(static () => new Pair());

        var output = await series.RunAsync(async () =>
        {
            var (faults, members) = (series.Fixture.Topology.Faults, series.Fixture.Topology.Instances);
            var (first, second) = (await faults.KillAsync(members[0]), await faults.KillAsync(members[1]));
            Array.ForEach(Directory.GetFiles(series.Fixture.Topology.Workspace.Directory, "*.up"), File.Delete);

            await first.HealAsync();

            Assert.True(second.IsHealed);
        });

        Assert.Contains("node-1 was not ready without node-2; their faults end too", output, StringComparison.Ordinal);
    }

    private sealed class Pair() : SystemFixture(
        new ServerSpec("sh", "-c", Script, "{name}", "{port}", "{each node:{port}}") { Name = "node", Count = 2, Readiness = _ready })
    {
        private const string Script =
            "touch ../$0.up; until [ -e ../node-1.up -a -e ../node-2.up ]; do sleep 0.2; done; echo up; sleep 1000";

        private static readonly Condition _ready = Condition.LogLine("^up$");
    }

    private sealed class Fragile() : SystemFixture(
        new ServerSpec("sh", "-c", "[ -e hang ] || echo up; exec sleep 1000") { Name = "fragile", Readiness = Condition.LogLine("^up$") })
    {
        protected override void ConfigureServices(IServiceCollection services)
        {
            QuietFixtures.Configure(services);
            services.Configure<TestOptions>(options => options.FailOnAlerts = false)
                .Configure<ArmadilloOptions>(options => options.Crashes.StackTimeout = TimeSpan.Zero);
        }
    }

    [AllowLinkFaults]
    private sealed class Ordering() : SystemFixture(
        new FileSpec(),
        EchoClient.Server,
        new ServerSpec(Workbench.MisbehaverPath, "--print", "{files:directory}", "--ask", "{echo:port}")
        {
            Name = "app",
            Readiness = Condition.LogLine("answer"),
        })
    {
        protected override void ConfigureServices(IServiceCollection services) => QuietFixtures.Configure(services);
    }
}
