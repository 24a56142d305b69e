using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Network;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Plans;

public sealed class TopologyPlannerTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_missing_containers_package_is_reported_with_the_command_that_adds_it()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.StartAsync(new ServerSpec { Container = new ContainerSpec("redis:7", port: 6379) }));

        Assert.Equal(
            "Instance 'redis': Containers need the package Armadillo.Testing.Containers. Add it to the test project: dotnet add package Armadillo.Testing.Containers",
            failure.Message);
    }

    [Fact]
    public async Task Arguments_can_use_the_ports_and_directories_of_all_instances()
    {
        var spec = Spec(
            Instance("one") with { Arguments = plan => [$"peer={plan.Instances[1].GetPort("extra")}", $"all={plan.GetInstancesByRole("role").Count()}", plan.Directory] },
            Instance("two") with { Ports = [PortSpec.Main, new PortSpec("extra")] });

        using var plan = await _container.Starter.PlanAsync(spec);

        Assert.Equal([$"peer={plan.Instances[1].Allocation.GetPort("extra")}", "all=2", plan.Workspace.Directory], plan.Instances[0].Arguments);
        Assert.Contains("two has no port named 'x'. It has: main, extra.", Assert.Throws<InvalidOperationException>(() => plan.Instances[1].Allocation.GetPort("x")).Message, StringComparison.Ordinal);
        Assert.All(plan.Instances, i => Assert.True(Directory.Exists(i.Allocation.Directories.Data)));
    }

    [Fact]
    public async Task A_plan_starts_nothing_and_releases_everything_when_disposed()
    {
        var plan = await _container.Starter.PlanAsync(Spec(Instance("one")));
        var port = plan.Instances[0].Allocation.Port;
        using (var listener = new TcpListener(IPAddress.Loopback, port))
        {
            listener.Start();
        }

        plan.Dispose();

        Assert.Empty(Directory.EnumerateFileSystemEntries(_container.Root));
        Testing.Network.PortLeases.Lease(port).Dispose();
    }

    [Fact]
    public async Task The_search_for_a_free_port_skips_fixed_ports_of_other_instances()
    {
        using var busy = new TcpListener(IPAddress.Loopback, 0);
        busy.Start();
        var port = ((IPEndPoint)busy.LocalEndpoint).Port;
        int next;
        using (var free = Testing.Network.PortLeases.LeaseFrom(port))
        {
            next = free.Port;
        }

        using var plan = await _container.Starter.PlanAsync(Spec(
            Instance("one") with { Ports = [new PortSpec("main") { PreferredNumber = port }] },
            Instance("two") with { Ports = [new PortSpec("main", next)] }));

        Assert.Equal(next, plan.Instances[1].Allocation.Port);
        Assert.True(plan.Instances[0].Allocation.Port > next);
    }

    [Fact]
    public async Task A_failure_while_preparing_leaves_no_directory_and_no_lease()
    {
        var port = 0;
        var spec = Spec(Instance("one") with
        {
            Prepare = (plan, _) =>
            {
                port = plan.Self.Port;
                throw new InvalidOperationException("no");
            },
        });

        var failure = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(spec));

        Assert.IsType<InvalidOperationException>(failure.InnerException);

        Assert.Empty(Directory.EnumerateFileSystemEntries(_container.Root));
        Testing.Network.PortLeases.Lease(port).Dispose();
    }

    [Fact]
    public async Task The_host_environment_is_inherited_except_for_withheld_and_overridden_variables()
    {
        var spec = Spec(
            Instance("heir") with { WithheldVariables = ["HOME"], Environment = _ => [new("EXTRA", "1"), new("TMPDIR", "/elsewhere")] },
            Instance("orphan") with { InheritEnvironment = false });

        using var plan = await _container.Starter.PlanAsync(spec);

        var heir = plan.Instances[0].Environment;
        Assert.Equal(Environment.GetEnvironmentVariable("PATH"), heir["PATH"]);
        Assert.Equal(("1", "/elsewhere"), (heir["EXTRA"], heir["TMPDIR"]));
        Assert.False(heir.ContainsKey("HOME"));
        Assert.Equal(["TMPDIR"], plan.Instances[1].Environment.Keys);
        Assert.Equal(plan.Instances[1].Allocation.Directories.Temporary, plan.Instances[1].Environment["TMPDIR"]);
    }

    [Fact]
    public async Task A_printed_plan_shows_order_readiness_and_command_line()
    {
        var spec = Spec(Instance("one"), Instance("two") with { DependsOn = [Dependency.OnInstance("one")], Arguments = _ => ["it's", "", "$HOME"] });

        using var plan = await _container.Starter.PlanAsync(spec);

        Assert.Equal(
            $"""
            topology planned in {plan.Workspace.Directory}
              one (role) at 127.0.0.1:{plan.Instances[0].Allocation.Port}
                ready when the process is launched
                /bin/true
              two (role) at 127.0.0.1:{plan.Instances[1].Allocation.Port}
                after instance 'one'
                ready when the process is launched
                /bin/true 'it'\''s' '' '$HOME'

            """.ReplaceLineEndings(),
            plan.ToString());
    }

    [Fact]
    public async Task All_missing_programs_are_reported_at_once()
    {
        var spec = Spec(Instance("a") with { Program = "/no/a" }, Instance("b") with { Program = "no-such-program" }, Instance("c") with { Program = "/no/a" });

        var refusal = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(spec));

        Assert.Equal(
            [
                "The program '/no/a' of a, c was not found. Give the path of an existing file, or a name that is on PATH.",
                "The program 'no-such-program' of b was not found. Give the path of an existing file, or a name that is on PATH.",
            ],
            refusal.Problems);
    }

    [Fact]
    public void A_bare_name_is_looked_up_on_PATH_and_a_path_is_not()
    {
        Assert.EndsWith("/sh", ProgramLocator.Find("sh"), StringComparison.Ordinal);
        Assert.Equal("/bin/sh", ProgramLocator.Find("/bin/../bin/sh"));
        Assert.Null(ProgramLocator.Find("./sh"));
        Assert.Null(ProgramLocator.Find("/bin"));
    }

    [Fact]
    public void A_symbolic_link_counts_as_a_program_if_the_system_can_follow_it()
    {
        var root = Directory.CreateTempSubdirectory();
        var real = root.CreateSubdirectory("usr/bin").FullName;
        var linked = Directory.CreateSymbolicLink(Path.Combine(root.FullName, "bin"), real).FullName;
        File.WriteAllText(Path.Combine(real, "../wrapper"), "");
        File.CreateSymbolicLink(Path.Combine(real, "client"), "../wrapper");
        File.CreateSymbolicLink(Path.Combine(real, "uninstalled"), "../missing");

        bool[] results = [SearchPath.Exists(Path.Combine(linked, "client")), SearchPath.Exists(Path.Combine(linked, "uninstalled"))];
        root.Delete(recursive: true);

        Assert.Equal([true, false], results);
    }

    private static TopologySpec Spec(params InstanceSpec[] instances) => new() { Name = "planned", Instances = instances };

    private static InstanceSpec Instance(string name) => new() { Name = name, Role = "role", Program = "/bin/true" };
}
