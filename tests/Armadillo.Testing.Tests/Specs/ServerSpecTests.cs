using Armadillo.Testing.Misbehaver;

namespace Armadillo.Testing.Tests.Specs;

public sealed class ServerSpecTests
{
    [Fact]
    public void Port_placeholders_define_the_ports_with_main_first()
    {
        var instance = new ServerSpec("server", "--peer={port:peer}", "--port={port}")
        {
            Environment = new Dictionary<string, string> { ["METRICS"] = "127.0.0.1:{port:metrics}" },
        }.ToInstanceSpec();

        Assert.Equal(["main", "peer", "metrics"], instance.Ports.Select(port => port.Name));
        Assert.Equal("the port accepts connections", instance.Readiness.Description);
    }

    [Fact]
    public void A_program_without_a_port_is_ready_when_it_is_launched()
    {
        var instance = new ServerSpec("/usr/bin/worker.sh", "--queue", "{{port}}").ToInstanceSpec();

        Assert.Equal("worker", instance.Name);
        Assert.Empty(instance.Ports);
        Assert.Same(Condition.Launched, instance.Readiness);
    }

    [Fact]
    public void An_unknown_placeholder_is_an_error_that_lists_the_known_ones()
    {
        var problem = Assert.Throws<SpecException>(() => new ServerSpec("server", "--dir={dta}").ToInstanceSpec());

        Assert.Equal(
            "Server 'server': {dta} is not a placeholder. Use {port}, {port:NAME}, {data}, {temp}, {directory}, {name}, {index}, "
            + "{listen}, {self:VALUE}, {SERVER:VALUE} or {each ROLE:TEXT}, or write {{dta}} for the text itself.",
            problem.Message);
    }

    [Fact]
    public void A_missing_program_is_an_error() =>
        Assert.Contains("Program is empty", Assert.Throws<SpecException>(() => new ServerSpec().ToInstanceSpec()).Message, StringComparison.Ordinal);

    [Fact]
    public void Servers_with_the_same_content_are_equal_so_that_fixtures_can_share_them()
    {
        static ServerSpec Create(string value) => new("redis-server", "--port", "{port}")
        {
            Environment = new Dictionary<string, string> { ["TZ"] = value },
            Container = new ContainerSpec("redis:7") { Mounts = [new ContainerMount("/a", "/b")] },
            Readiness = Condition.All(Condition.Http($"/{value}"), Condition.LogLine("^ready$").Within(TimeSpan.FromSeconds(5))),
        };

        Assert.Equal(Create("UTC"), Create("UTC"));
        Assert.Equal(Create("UTC").GetHashCode(), Create("UTC").GetHashCode());
        Assert.NotEqual(Create("UTC"), Create("CET"));
    }
}
