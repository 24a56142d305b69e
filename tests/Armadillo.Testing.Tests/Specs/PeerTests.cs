using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Specs;

/// <summary>Servers that name each other and themselves.</summary>
public sealed class PeerTests : IAsyncLifetime
{
    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_count_makes_numbered_servers_of_one_role()
    {
        using var plan = await PlanAsync(Nodes("{name} {index} {{name}}"));

        Assert.Equal(["node-1 1 {name}", "node-2 2 {name}", "node-3 3 {name}"], plan.Instances.Select(instance => instance.Arguments[0]));
        Assert.All(plan.Instances, instance => Assert.Equal("node", instance.Spec.Role));
        Assert.Empty(plan.Instances[1].Spec.Peers);
    }

    [Fact]
    public async Task Servers_with_different_specs_can_share_a_role()
    {
        using var plan = await PlanAsync(
            Server("main", "{each store:{index}:{name}| }") with { Role = "store" },
            Server("copy", "{main:port}") with { Role = "store", Count = 2 },
            Server("other", ""));

        Assert.Equal("1:main 2:copy-1 3:copy-2", plan.Instances[0].Arguments[0]);
        Assert.Equal([Dependency.OnInstance("main")], plan.Instances[1].Spec.DependsOn);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Addresses_lead_through_the_link_and_ports_to_listen_on_do_not(bool hasLinks)
    {
        var nodes = Nodes("{port} {port:raft} {self:address} {self:port.raft} {node-3:url.raft} {node-3:host}");

        using var plan = await _container.Starter.PlanAsync(new SystemSpec(nodes) { AllowLinkFaults = hasLinks }.ToTopologySpec());

        var (first, third) = (plan.Instances[0].Allocation, plan.Instances[2].Allocation);
        Assert.Equal(hasLinks, first.GetPort("raft") != first.GetPeerPort("raft"));
        Assert.Equal(
            $"{first.Port} {first.GetPort("raft")} 127.0.0.1:{first.PeerPort} {first.GetPeerPort("raft")} "
            + $"http://127.0.0.1:{third.GetPeerPort("raft")} 127.0.0.1",
            plan.Instances[0].Arguments[0]);
    }

    [Fact]
    public async Task A_list_of_peers_works_in_arguments_variables_and_files()
    {
        const string Text = """{"peers":"{each node:{name}={address.raft}}"}""";

        using var plan = await PlanAsync(Nodes(Text) with
        {
            Environment = new Dictionary<string, string> { ["PEERS"] = Text },
            Files = new Dictionary<string, string> { ["peers"] = Text },
        });

        var peers = plan.Instances.Select(instance => $"{instance.Spec.Name}=127.0.0.1:{instance.Allocation.GetPeerPort("raft")}");
        var expected = $$"""{"peers":"{{string.Join(',', peers)}}"}""";
        Assert.All(plan.Instances, instance =>
        {
            Assert.Equal(expected, instance.Arguments[0]);
            Assert.Equal(expected, instance.Environment["PEERS"]);
            Assert.Equal(expected, File.ReadAllText(Path.Combine(instance.WorkingDirectory, "peers")));
        });
    }

    [Fact]
    public async Task Addresses_of_IPv6_have_brackets()
    {
        using var plan = await PlanAsync(Server("one", "{self:address.raft}") with { ListenAddress = "::1" });

        Assert.Equal($"[::1]:{plan.Instances[0].Allocation.GetPort("raft")}", plan.Instances[0].Arguments[0]);
    }

    [Fact]
    public async Task The_members_of_a_quorum_start_together_and_their_client_after_them()
    {
        const string Script = "touch $1/$0.up; until [ $(ls $1/*.up | wc -l) = 3 ]; do sleep 0.02; done; echo up; exec sleep 1000";
        var nodes = new ServerSpec("sh", "-c", Script, "{name}", _container.Root, "{port}")
        {
            Name = "node",
            Count = 3,
            Environment = new Dictionary<string, string> { ["PEERS"] = "{each node:{url}}" },
            Readiness = Condition.LogLine("^up$"),
        };
        var client = new ServerSpec("sh", "-c", "exec sleep 1000", "{each node:{url}}") { Name = "client" };

        await using var topology = await _container.Starter.StartAsync(new SystemSpec(client, nodes));

        Assert.Equal("client", topology.Events.Events.OfType<InstanceLaunched>().Last().Instance);
        Assert.Equal(["node-1", "node-2", "node-3"], topology["client"].Plan.Spec.DependsOn.Select(dependency => dependency.Name));
    }

    [Fact]
    public async Task Only_the_references_inside_a_circle_lose_their_order()
    {
        using var plan = await PlanAsync(
            Server("a", "{b:url} {db:url}"), Server("b", "{c:url}"), Server("c", "{a:url}"), Server("db", ""), Server("web", "{a:url}"));

        Assert.Equal(["db", "", "", "", "a"], plan.Instances.Select(i => string.Join(' ', i.Spec.DependsOn.Select(d => d.Name))));
        Assert.Equal(["b c", "a c", "a b", "", ""], plan.Instances.Select(instance => string.Join(' ', instance.Spec.Peers)));
    }

    [Fact]
    public async Task A_server_can_get_the_address_of_one_that_needs_its_other_values()
    {
        using var plan = await PlanAsync(Server("web", "{db:token}"), Offering("token", Server("db", "{web:port}")));

        Assert.Equal(["of db", $"{plan.Instances[0].Allocation.Port}"], plan.Instances.Select(instance => instance.Arguments[0]));
        Assert.Equal([Dependency.OnInstance("db")], plan.Instances[0].Spec.DependsOn);
        Assert.Empty(plan.Instances[1].Spec.DependsOn);
    }

    [Fact]
    public async Task A_circle_over_values_that_exist_only_after_planning_is_an_error() => Assert.Contains(
        "Server 'a' refers to {b:token}, but 'b' needs 'a', too. In such a circle only addresses are available",
        await GetProblemAsync(Offering("token", Server("a", "{b:token}")), Offering("token", Server("b", "{a:token}"))),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_circle_over_a_url_that_a_kit_defines_is_an_error() => Assert.Contains(
        "defines its 'url' itself. In a circle, build the value from {b:host} and {b:port}.",
        await GetProblemAsync(Server("a", "{b:url}"), Offering("url", Server("b", "{a:url}"))),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("{node-4:address}", "no server is named 'node-4'. There are: node-1, node-2, node-3.")]
    [InlineData("{node-4:adress}", "no server is named 'node-4'.")]
    [InlineData("{ndoe-1:url.raft}", "no server is named 'ndoe-1'.")]
    [InlineData("{Node1:port}", "no server is named 'Node1'.")]
    [InlineData("{node:url}", "For all servers of a role, write {each node:{address}}.")]
    [InlineData("{each node:url}", "For all servers of a role, write {each node:{address}}.")]
    [InlineData("{node-1:adress}", "'node-1' offers no 'adress'. It offers: host, port, address, url, port.raft, address.raft, url.raft.")]
    [InlineData("{node-2:port.rafd}", "'node-2' offers no 'port.rafd'. It offers: host, port, address, url, port.raft,")]
    [InlineData("{self:adress}", "'node-1' offers no 'adress'. It offers: host, port,")]
    [InlineData("{each node:{adress}}", "'node-2' has these: host, port, address, url, port.raft, address.raft, url.raft.")]
    [InlineData("{each nodes:{name}}", "No server has the role 'nodes'. There are: node.")]
    [InlineData("{nmae}", "{nmae} is not a placeholder. Use {port}, {port:NAME}, {data}, {temp}, {directory}, {name}, {index},")]
    public async Task A_typo_is_an_error_that_lists_what_is_known(string text, string expected) =>
        Assert.Contains(expected, await GetProblemAsync(Nodes(text)), StringComparison.Ordinal);

    [Theory]
    [InlineData("[{Timestamp:HH:mm:ss} {Level:u3}] {Message:lj} {Request:Url} {Node:l}")]
    [InlineData("""{"a":{"port":1},"self":true}""")]
    [InlineData("location / { return 200; } ${PORT:-80} ${my_var:2} {a,b} {my-proxy:port} {font:a.b}")]
    [InlineData("{{#each items}} {each item: x}")]
    public async Task Text_that_only_looks_like_a_placeholder_stays(string text)
    {
        using var plan = await PlanAsync(Nodes(text));

        Assert.Equal(text, plan.Instances[0].Arguments[0]);
    }

    [Fact]
    public async Task Double_braces_give_the_text_itself()
    {
        using var plan = await PlanAsync(Nodes("{{self:url.raft}} {{node-4:port}} {{each node:{url}}}"));

        Assert.Equal("{self:url.raft} {node-4:port} {each node:{url}}", plan.Instances[0].Arguments[0]);
    }

    [Fact]
    public async Task A_server_that_is_named_self_keeps_its_name()
    {
        using var plan = await PlanAsync(Server("web", "{self:port}"), Server("self", ""));

        Assert.Equal($"{plan.Instances[1].Allocation.Port}", plan.Instances[0].Arguments[0]);
    }

    [Fact]
    public async Task An_address_in_a_leader_condition_is_an_error() => Assert.Contains(
        "{self:port} cannot be used in",
        await GetProblemAsync(Nodes("") with { Leader = Condition.Command("cli", ["{self:port}"]) }),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_leader_that_may_change_needs_a_leader_condition() => Assert.Contains(
        "LeaderMayChange has no effect without Leader",
        await GetProblemAsync(Nodes("") with { LeaderMayChange = true }),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_member_can_be_replaced_in_the_running_topology()
    {
        var nodes = new ServerSpec("sh", "-c", "exec sleep 1000", "{port}", "{index}: {each node:{name}}", "{node-1:port}")
        {
            Name = "node",
            Count = 3,
            Readiness = Condition.Launched,
        };
        await using var topology = await _container.Starter.StartAsync(nodes);
        await topology.RemoveInstanceAsync(topology["node-1"]);

        var added = await topology.AddInstanceAsync(
            (nodes with { Name = "node-4", Role = "node", Count = null, Arguments = [.. nodes.Arguments.SkipLast(1)] }).ToInstanceSpec());

        Assert.Equal("4: node-2,node-3,node-4", added.Plan.Arguments[^1]);
    }

    [Fact]
    public void A_count_is_at_least_one_and_makes_no_single_instance()
    {
        var none = Assert.Throws<SpecException>(() => (Nodes("") with { Count = 0 }).ToTopologySpec());
        var several = Assert.Throws<SpecException>(() => Nodes("").ToInstanceSpec());

        Assert.Contains("Count is 0; it must be at least 1.", none.Message, StringComparison.Ordinal);
        Assert.Contains("ToTopologySpec()", several.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Clusters_that_differ_in_members_or_leaders_are_not_shared()
    {
        static ServerSpec Create(string text = "1") => Nodes("") with { Leader = Condition.Http("/", new() { BodyContains = text }) };

        Assert.Equal(Create(), Create());
        Assert.All(
            [Create("2"), Create() with { Count = 5 }, Create() with { Role = "other" }, Create() with { LeaderMayChange = true }],
            other => Assert.NotEqual(Create(), other));
    }

    private static ServerSpec Server(string name, string text) => new("echo", text, "{port}", "{port:raft}") { Name = name };

    private static ServerSpec Nodes(string text) => Server("node", text) with { Count = 3 };

    private static Kit Offering(string value, ServerSpec server) =>
        new(server.ToInstanceSpec() with { Access = _ => [new(value, $"of {server.Name}")] });

    private Task<TopologyPlan> PlanAsync(params ITopologySpec[] servers) =>
        _container.Starter.PlanAsync(new SystemSpec(servers).ToTopologySpec());

    private async Task<string> GetProblemAsync(params ITopologySpec[] servers) =>
        (await Assert.ThrowsAsync<SpecException>(() => PlanAsync(servers))).Message;

    private sealed record Kit(InstanceSpec Instance) : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => new() { Name = Instance.Name, Instances = [Instance] };
    }
}
