using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Faults;

public sealed class FullDiskTests
{
    private const string NoSpace = "No space left on device";

    /// <summary>Runs each script that a test puts into its directory, as the server itself.</summary>
    private const string Script = """
        echo up
        while :; do
            if [ -e request ]; then mv request running; LC_ALL=C sh running > output 2>&1; mv output response; else sleep 0.02; fi
        done
        """;

    private static readonly InstanceSpec _server = Shell("server", Script) with
    {
        Readiness = Condition.LogLine("^up$"),
        Prepare = (plan, token) => File.WriteAllTextAsync(Path.Combine(plan.Self.Directories.Data, "seed"), "prepared", token),
    };

    [Fact]
    [Slow]
    public async Task Writes_to_the_data_directory_fail_until_the_fault_ends_also_after_a_restart()
    {
        await using var container = CreateContainer();
        await using var topology = await container.Starter.StartAsync(Topology(_server, _server with { Name = "other" }));
        var (server, other) = (topology["server"], topology["other"]);
        await RunAsync(topology, server, "printf before > data/first");

        var fault = await topology.Faults.FillDiskAsync(server);

        Assert.Equal(("full disk", server, fault), (fault.Kind, fault.Instances.Single(), topology.Faults.Active.Single()));
        Assert.Contains(NoSpace, await RunAsync(topology, server, "cat data/seed > data/second"), StringComparison.Ordinal);
        Assert.Equal("", await RunAsync(topology, server, "cat data/seed > tmp/file; cat data/seed > log/file"));
        Assert.Equal("", await RunAsync(topology, other, "cat ../server/data/first > data/copy"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => topology.Faults.FillDiskAsync(server));

        await (await topology.Faults.KillAsync(server)).HealAsync();
        Assert.Contains(NoSpace, await RunAsync(topology, server, "cat data/seed > data/second"), StringComparison.Ordinal);
        await fault.HealAsync();
        await server.RestartAsync();

        Assert.Equal("", await RunAsync(topology, server, "cat data/seed data/first > data/second; head -c 5000000 /dev/zero > data/big"));
        Assert.Equal("preparedbefore", await File.ReadAllTextAsync(Path.Combine(server.Directories.Data, "second")));
        Assert.Empty(topology.Faults.Active);
        Assert.Equal(
            ["full disk", "kill", "end of the full disk", "restart"], topology.Events.Events.OfType<FaultChanged>().Select(e => e.Fault));
    }

    [Fact]
    public async Task Space_that_the_server_frees_is_taken_again()
    {
        await using var container = CreateContainer();
        await using var topology = await container.Starter.StartAsync(Topology(_server));
        var server = topology["server"];
        await RunAsync(topology, server, "head -c 5000000 /dev/zero > data/big");
        await using var fault = await topology.Faults.FillDiskAsync(server);

        await RunAsync(topology, server, "rm data/big");
        await topology.WaitForAsync("no block is free", _ => RunAsync(topology, server, "stat -f -c %a data/"), free => free == "0\n");

        Assert.Contains(NoSpace, await RunAsync(topology, server, "cat data/seed > data/second"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_server_is_the_same_process_of_the_same_user_and_nothing_is_mounted_for_others()
    {
        const string Identity = "id -u; id -g; pwd; grep CapEff /proc/self/status";
        await using var container = CreateContainer();
        await using var plainContainer = new TestServiceContainer();
        var spec = Topology(Shell("server", $"{Identity}; echo $$; echo up; exec sleep 1000") with
        {
            WorkingDirectory = "/usr",
            Readiness = Condition.LogLine("^up$"),
        });
        await using var topology = await container.Starter.StartAsync(spec);
        await using var plain = await plainContainer.Starter.StartAsync(spec);

        var lines = topology["server"].Log.Tail(10).Select(line => line.Text).ToList();
        var identity = plain["server"].Log.Tail(10).SkipLast(2).Select(line => line.Text);

        Assert.Equal([.. identity, $"{topology["server"].ProcessId}", "up"], lines);
        Assert.Contains(container.Root, File.ReadAllText($"/proc/{topology["server"].ProcessId}/mountinfo"), StringComparison.Ordinal);
        Assert.DoesNotContain(container.Root, File.ReadAllText("/proc/self/mountinfo"), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("gdb")]
    public async Task The_stacks_of_a_server_with_a_disk_have_names()
    {
        // Debuggers are slow on a busy machine.
        await using var container = new TestServiceContainer(options =>
            (options.Lifecycle.AllowDiskFaults, options.Crashes.StackTimeout) = (true, TimeSpan.FromMinutes(2)));
        var server = Shell("server", "echo up; read -r line < data/pipe") with
        {
            Readiness = Condition.LogLine("^up$"),
            Prepare = (plan, token) => Process.Start("mkfifo", Path.Combine(plan.Self.Directories.Data, "pipe")).WaitForExitAsync(token),
        };
        await using var topology = await container.Starter.StartAsync(Topology(server));

        var thread = Assert.Single(Assert.Single(await topology.ReadStacksAsync()).Stacks.Threads);

        Assert.Contains(thread.Frames, frame => frame.Function.Contains("libc_start", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_stop_ends_the_fault_first_and_a_kept_directory_has_the_data()
    {
        await using var container = CreateContainer(Retention.Keep);
        var server = _server with { Arguments = _ => ["-c", $"trap 'cat data/seed > data/last; exit $?' TERM; {Script}"] };
        await using var topology = await container.Starter.StartAsync(Topology(server));
        var data = topology["server"].Directories.Data;
        var fault = await topology.Faults.FillDiskAsync(topology["server"]);

        var stop = await topology.StopAsync();
        await fault.HealAsync();

        Assert.True(stop.IsClean, stop.ToString());
        Assert.Null(new DirectoryInfo(data).LinkTarget);
        Assert.Equal("prepared", await File.ReadAllTextAsync(Path.Combine(data, "last")));
        Assert.Equal(["data", "log", "tmp"], Directory.GetFileSystemEntries(Path.GetDirectoryName(data)!).Select(Path.GetFileName).Order());
        await Assert.ThrowsAsync<InvalidOperationException>(() => topology.Faults.FillDiskAsync(topology["server"]));
    }

    [Fact]
    [Slow]
    public async Task An_added_server_gets_a_disk_whatever_the_directory_is_called()
    {
        await using var container = new TestServiceContainer(options =>
        {
            var directory = Directory.CreateDirectory(Path.Combine(options.RootDirectory!, "it's a, $b \"c\""));
            options.RootDirectory = Directory.CreateSymbolicLink(Path.Combine(options.RootDirectory!, "link"), directory.FullName).FullName;
            options.Lifecycle.AllowDiskFaults = true;
        });
        await using var topology = await container.Starter.StartAsync(Topology(_server));
        for (var round = 0; round < 2; round++)
        {
            var added = await topology.AddInstanceAsync(_server with { Name = "added" });
            await RunAsync(topology, added, "printf more >> data/seed");
            var fault = await topology.Faults.FillDiskAsync(added);
            Assert.Contains(NoSpace, await RunAsync(topology, added, "cat data/seed > data/second"), StringComparison.Ordinal);

            await topology.RemoveInstanceAsync(added);

            Assert.True(fault.IsHealed);
            Assert.Equal("preparedmore", await File.ReadAllTextAsync(Path.Combine(added.Directories.Data, "seed")));
        }

        await topology.StopAsync();
        Assert.False(Directory.Exists(topology.Workspace.Directory));
    }

    [Fact]
    public async Task The_cleanup_ends_a_forgotten_fault_before_it_starts_and_resets_the_server()
    {
        await using var series = new TestSeries<Writer>(static () => new Writer());
        await series.Fixture.StartAsync();
        var (topology, server) = (series.Fixture.Topology, series.Fixture["writer"]);

        var output = await series.RunAsync(async () =>
        {
            await RunAsync(topology, server, "echo 1 > data/of-the-test");
            await topology.Faults.FillDiskAsync(server);
            await topology.Faults.KillAsync(server);
        });

        Assert.Contains("cleaned up after the test: full disk of writer, healed, writer started", output, StringComparison.Ordinal);
        await series.RunAsync(async () => Assert.Equal("starts\n", await RunAsync(series.Fixture.Topology, server, "ls data/")));
    }

    [Fact]
    public async Task A_fault_of_a_server_that_does_not_use_its_data_directory_is_an_error()
    {
        await using var container = CreateContainer();
        await using var topology = await container.Starter.StartAsync(Topology(_server with { Prepare = null }));
        var server = topology["server"];

        var unused = await topology.Faults.FillDiskAsync(server);
        await RunAsync(topology, server, "echo 1 > elsewhere");
        var failure = await Assert.ThrowsAsync<IneffectiveFaultException>(() => unused.HealAsync());
        Assert.StartsWith("The full disk of server had no effect. server has no file in", failure.Message, StringComparison.Ordinal);

        var used = await topology.Faults.FillDiskAsync(server);
        var effect = used.WaitForEffectAsync();
        await RunAsync(topology, server, "echo 1 > data/draft || rm data/draft");
        await effect;
        await used.HealAsync();

        await RunAsync(topology, server, "rm -r data; mkdir data");
        await Assert.ThrowsAsync<IneffectiveFaultException>(() => topology.Faults.FillDiskAsync(server));
    }

    [Fact]
    public async Task Without_the_declaration_the_message_has_the_missing_line()
    {
        await using var container = new TestServiceContainer();
        await using var topology = await container.Starter.StartAsync(Topology(_server));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => topology.Faults.FillDiskAsync(topology["server"]));

        Assert.Contains("Put [AllowDiskFaults] on the class of the fixture", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_cannot_get_a_disk_starts_and_the_test_is_skipped_with_the_reason()
    {
        await using var container = CreateContainer();

        // A file where the disk would be mounted.
        var blocked = _server with { Prepare = (plan, token) => File.WriteAllTextAsync(plan.Self.Directories.Disk, "", token) };
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var external = Shell("external", "") with { External = new ExternalServer(new Uri($"tcp://{listener.LocalEndpoint}")) };
        await using var topology = await container.Starter.StartAsync(Topology(blocked, external));

        var machine = await Assert.ThrowsAsync<TestSkippedException>(() => topology.Faults.FillDiskAsync(topology["server"]));
        var others = await Assert.ThrowsAsync<TestSkippedException>(() => topology.Faults.FillDiskAsync(topology["external"]));

        Assert.StartsWith("The disk of server cannot be filled: this machine does not let", machine.Message, StringComparison.Ordinal);
        Assert.Equal("The disk of external cannot be filled: it is external.", others.Message);
        Assert.Equal("", await RunAsync(topology, topology["server"], "echo 1 > data/file"));
    }

    private static TestServiceContainer CreateContainer(Retention retention = Retention.DeleteWhenClean) =>
        new(options => (options.Lifecycle.AllowDiskFaults, options.Retention) = (true, retention));

    private static async Task<string> RunAsync(Topology topology, Instance server, string script)
    {
        string GetPath(string name) => Path.Combine(server.Directories.Root, name);
        await File.WriteAllTextAsync(GetPath("draft"), script);
        File.Move(GetPath("draft"), GetPath("request"));
        var response = await topology.WaitForAsync("the script has run", token => File.ReadAllTextAsync(GetPath("response"), token));
        File.Delete(GetPath("response"));
        return response;
    }

    [AllowDiskFaults]
    private sealed class Writer() : SystemFixture(
        new ServerSpec("sh", "-c", "rm data/starts; echo 1 > data/starts || exit 1; " + Script)
        {
            Name = "writer",
            Readiness = Condition.LogLine("^up$"),
            ResetDataDirectory = true,
        })
    {
        protected override void ConfigureServices(IServiceCollection services) => QuietFixtures.Configure(services);
    }
}
