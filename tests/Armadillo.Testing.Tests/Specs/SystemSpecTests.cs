using Armadillo.Testing.Events;

namespace Armadillo.Testing.Tests.Specs;

public sealed class SystemSpecTests : IAsyncLifetime
{
    private static readonly ServerSpec _files = new("python3", "-m", "http.server", "{port}", "--bind", "127.0.0.1", "--directory", "{data}") { Name = "files" };

    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    [Needs("python3")]
    public async Task A_server_gets_the_values_of_others_and_starts_after_them()
    {
        var reader = Shell("echo \"$URL\" {files:host} {port:extra}; cat settings; exec sleep 1000") with
        {
            Environment = new Dictionary<string, string> { ["URL"] = "{files:url}" },
            Files = new Dictionary<string, string> { ["settings"] = "{files:port} {{files:port}} {Timestamp:HH}\n" },
            Readiness = Condition.LogLine("HH"),
        };

        await using var topology = await _container.Starter.StartAsync(new SystemSpec(reader, _files));

        var (files, port) = (topology["files"], topology["reader"].Endpoint!.Port);
        Assert.Equal([$"http://{files.Address} 127.0.0.1 {port}", $"{files.Endpoint!.Port} {{files:port}} {{Timestamp:HH}}"], topology["reader"].Log.Tail(2).Select(line => line.Text));
        Assert.Equal($"http://{files.Address}", files.Access["URL"]);
        Assert.Equal(["files", "reader"], topology.Events.Events.OfType<InstanceLaunched>().Select(launch => launch.Instance));
    }

    [Fact]
    [Needs("python3")]
    public async Task Links_between_the_servers_can_be_cut()
    {
        var reader = Shell("while :; do python3 -c 'import sys, urllib.request; urllib.request.urlopen(sys.argv[1], timeout=0.3)' {files:url} 2>/dev/null && echo connected || echo cut; done");
        await using var topology = await _container.Starter.StartAsync(new SystemSpec(reader, _files) { AllowLinkFaults = true });
        await topology.WaitAsync(Condition.LogLine("^connected$"), topology["reader"], TimeSpan.FromMinutes(1));

        await using (await topology.Faults.BlockAsync(topology["reader"], topology["files"]))
        {
            await topology.WaitAsync(topology["reader"].NewLogLine("^cut$"), topology["reader"], TimeSpan.FromMinutes(1));
        }

        await topology.WaitAsync(topology["reader"].NewLogLine("^connected$"), topology["reader"], TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData("{file:url}", "Server 'reader' refers to {file:url}, but no server is named 'file'. There are: reader, files. For the text itself, write {{file:url}}.")]
    [InlineData("{files:password}", "{files:password}: 'files' offers no 'password'. It offers: host, port, address, url.")]
    [Needs("python3")]
    public async Task A_reference_that_leads_nowhere_is_an_error(string text, string expected)
    {
        var problem = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(new SystemSpec(Shell($"echo {text}"), _files).ToTopologySpec()));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Cache", "{Cache:port}")]
    [InlineData("db", "{DB:Port}")]
    [InlineData("Db", "{db:port}")]
    [InlineData("2nd.db_A", "{2ND.db_a:port}")]
    [InlineData("_db", "{_db:port}")]
    [Needs("python3")]
    public async Task A_placeholder_finds_its_server_in_any_letter_case(string name, string placeholder)
    {
        var reader = Shell($"{placeholder} {{{placeholder}}} {{{{Level:u3}}}} {{\"a\":true}} ${{DB:-none}}");

        using var plan = await _container.Starter.PlanAsync(new SystemSpec(reader, _files with { Name = name }).ToTopologySpec());

        var expected = $"{plan.Instances[1].Allocation.Port} {placeholder} {{{{Level:u3}}}} {{\"a\":true}} ${{DB:-none}}";
        Assert.Equal(expected, plan.Instances[0].Arguments[1]);
        Assert.Equal([Dependency.OnInstance(name)], plan.Instances[0].Spec.DependsOn);
    }

    [Theory]
    [InlineData("{DB:url}", "It may mean db or Db.")]
    [InlineData("{Db:a.b}", "'Db' offers no 'a.b'.")]
    [Needs("python3")]
    public async Task A_placeholder_that_names_a_server_is_never_left_as_text(string placeholder, string expected)
    {
        var system = new SystemSpec(Shell(placeholder), _files with { Name = "db" }, _files with { Name = "Db" });

        var problem = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(system.ToTopologySpec()));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_placeholder_where_nothing_replaces_it_is_an_error()
    {
        var system = new SystemSpec(Shell("true") with { Diagnostics = [new("echo", "{Files:url}")] }, _files);

        var problem = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(system.ToTopologySpec()));

        Assert.Contains("{Files:url} cannot be used in", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_servers_that_need_each_other_are_an_error()
    {
        var problem = await Assert.ThrowsAsync<SpecException>(() => _container.Starter.PlanAsync(
            new SystemSpec(Shell("echo {writer:user}"), Shell("echo {reader:user}") with { Name = "writer" }).ToTopologySpec()));

        Assert.Contains("Server 'reader' refers to {writer:user}, but 'writer' needs 'reader'", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_servers_with_the_same_name_are_an_error() => Assert.Contains(
        "Two servers are named 'files'. Set the property Name of one of them.", Assert.Throws<SpecException>(() => new SystemSpec(_files, _files).ToTopologySpec()).Message, StringComparison.Ordinal);

    private static ServerSpec Shell(string script) => new("sh", "-c", script) { Name = "reader" };
}
