using Armadillo.Testing.Kits;
using Armadillo.Testing.Readiness;

namespace Armadillo.Testing.Tests.Processes;

public sealed class PlaceholderTextTests
{
    [Theory]
    [InlineData("--port={port}", "--port=80")]
    [InlineData("{{port}} is {port}", "{port} is 80")]
    [InlineData("{\"port\":{port}}", "{\"port\":80}")]
    [InlineData("{other} {{other}} ${HOME} {Port}", "{other} {{other}} ${HOME} {Port}")]
    [InlineData("{url}", "pg://me:{port}$1@db")]
    public void Only_known_names_are_replaced_and_values_stay_as_they_are(string text, string expected) => Assert.Equal(
        expected, PlaceholderText.Fill(text, new Dictionary<string, string> { ["url"] = "pg://me:{port}$1@db", ["port"] = "80" }));

    [Fact]
    public async Task Commands_that_examine_a_server_have_the_same_placeholders()
    {
        await using var container = new TestServiceContainer();
        var spec = new ServerSpec("sh", "-c", "exec sleep 1000", "{port}") { Readiness = Condition.Launched };
        await using var topology = await container.Starter.StartAsync(spec);
        var server = topology.Instances[0];

        var result = await new InstanceCommand("echo", ["{port}", "{{port}}"], server, useContainer: false)
            .RunAsync(CancellationToken.None);

        Assert.Equal($"{server.Endpoint!.Port} {{port}}\n", result.Output);
    }
}
