using Armadillo.Testing.Kits;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Tests.Specs;

public sealed class TopologySpecValidatorTests
{
    [Fact]
    public void A_topology_requires_an_instance_and_a_positive_start_timeout() => Assert.Equal(
        ["Instances is empty; a topology needs at least one.", "StartTimeout is 00:00:00; it must be more than zero."],
        GetProblems(new TopologySpec { Name = "t", Instances = [], StartTimeout = TimeSpan.Zero }));

    [Fact]
    public void Names_must_differ() => Assert.Equal(
        ["Two instances are named 'a'; names must differ.", "Two gates are named 'g'; names must differ."],
        GetProblems(Topology([Instance("a"), Instance("a"), Instance("b")], Gate("g"), Gate("g"))));

    [Fact]
    public void Timeouts_and_port_names_of_an_instance_are_validated() => Assert.Equal(
        [
            "Instance 'a': StartTimeout is -00:00:01; it must be more than zero.",
            "Instance 'a': Stop.GracePeriod is -00:00:02; it must not be negative.",
            "Instance 'a': two ports are named 'p'; names must differ.",
        ],
        GetProblems(Topology([
            Instance("a") with
            {
                StartTimeout = TimeSpan.FromSeconds(-1),
                Stop = new StopSpec { GracePeriod = TimeSpan.FromSeconds(-2) },
                Ports = [new PortSpec("p"), new PortSpec("p")],
            },
        ])));

    [Fact]
    public void A_container_requires_an_image_and_uses_only_ports_of_its_instance() => Assert.Equal(
        [
            "Instance 'a': its container has no Image. Set it to a name such as nginx:1.",
            "Instance 'a': its container has a port 'http', which is not one of its Ports: main.",
        ],
        GetProblems(Topology([Instance("a") with { Container = new ContainerSpec("") { Ports = new Dictionary<string, int> { ["http"] = 80 } } }])));

    [Theory]
    [InlineData(0)]
    [InlineData(-5)]
    [InlineData(65536)]
    public void A_fixed_port_must_be_a_valid_port_number(int port) => Assert.Contains(
        $"{port}", Assert.Single(GetProblems(Topology([Instance("a") with { Ports = [new PortSpec("p", port)] }]))), StringComparison.Ordinal);

    [Fact]
    public void A_missing_dependency_is_reported_with_the_existing_names() => Assert.Equal(
        [
            "Instance 'a' depends on instance 'x', which does not exist. There are: a, b.",
            "Instance 'b' depends on role 'y', which does not exist. There are: role.",
            "Gate 'g' depends on gate 'z', which does not exist. There are: g.",
        ],
        GetProblems(Topology(
            [Instance("a", Dependency.OnInstance("x")), Instance("b", Dependency.OnRole("y"))], Gate("g", Dependency.OnGate("z")))));

    [Fact]
    public void Only_a_program_that_runs_to_completion_can_be_awaited() => Assert.Equal(
        ["Something depends on the completion of 'a', which is a server. If it is a program that ends, set its property RunsToCompletion."],
        GetProblems(Topology([Instance("a"), Instance("b", Dependency.OnInstance("a", DependencyCondition.Completed))])));

    [Fact]
    public void An_empty_list_of_gates_is_shown_as_none() => Assert.Equal(
        ["Instance 'a' depends on gate 'g', which does not exist. There are: none."],
        GetProblems(Topology([Instance("a", Dependency.OnGate("g"))])));

    [Fact]
    public void An_instance_that_depends_on_itself_is_a_cycle() => Assert.Equal(
        ["The dependencies form a circle: a -> a."], GetProblems(Topology([Instance("a", Dependency.OnInstance("a"))])));

    [Fact]
    public void Cycles_through_roles_and_gates_are_found() => Assert.Equal(
        ["The dependencies form a circle: a -> gate g -> b -> a."],
        GetProblems(Topology(
            [Instance("a", Dependency.OnGate("g")), Instance("b", Dependency.OnInstance("a")) with { Role = "other" }],
            Gate("g", Dependency.OnRole("other")))));

    [Fact]
    public void A_cycle_is_reported_without_the_path_that_leads_to_it() => Assert.Equal(
        ["The dependencies form a circle: b -> c -> b."],
        GetProblems(Topology([
            Instance("a", Dependency.OnInstance("b")), Instance("b", Dependency.OnInstance("c")), Instance("c", Dependency.OnInstance("b")),
        ])));

    [Fact]
    public void Two_paths_to_the_same_instance_are_not_a_cycle() => TopologySpecValidator.Validate(Topology([
        Instance("a"), Instance("b", Dependency.OnInstance("a")), Instance("c", Dependency.OnInstance("a")),
        Instance("d", Dependency.OnInstance("b"), Dependency.OnInstance("c")),
    ]));

    [Fact]
    public void Dependencies_are_resolved_through_gates_and_roles()
    {
        var spec = Topology(
            [
                Instance("base") with { Role = "base" },
                Instance("agent-1", Dependency.OnInstance("base")) with { Role = "agent" },
                Instance("agent-2") with { Role = "agent" },
                Instance("server", Dependency.OnGate("agreed")),
            ],
            Gate("agreed", Dependency.OnRole("agent")));

        Assert.Equal(["agent-1", "agent-2", "base"], DependencyGraph.GetDependencies(spec, spec.Instances[3]).Order());
        Assert.Empty(DependencyGraph.GetDependencies(spec, spec.Instances[0]));
    }

    private static IReadOnlyList<string> GetProblems(TopologySpec spec) => Assert.Throws<SpecException>(() => TopologySpecValidator.Validate(spec)).Problems;

    private static TopologySpec Topology(IReadOnlyList<InstanceSpec> instances, params GateSpec[] gates) =>
        new() { Name = "t", Instances = instances, Gates = gates };

    private static InstanceSpec Instance(string name, params Dependency[] dependencies) =>
        new() { Name = name, Role = "role", Program = "/bin/true", DependsOn = dependencies };

    private static GateSpec Gate(string name, params Dependency[] dependencies) => new() { Name = name, DependsOn = dependencies, Condition = Condition.Launched };
}
