using System.Runtime.InteropServices;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Desktop.Tests;

/// <summary>Runs Armadillo.Testing.Desktop.Scenarios with a plain <c>dotnet test</c> on the simulated laptop.</summary>
public sealed class LaptopTests
{
    private readonly Shell _shell = new(Checkout.Root)
    {
        // The scenarios are no part of the report of a CI system.
        Variables = new Dictionary<string, string?> { ["GITHUB_ACTIONS"] = null, ["GITLAB_CI"] = null, ["ARMADILLO_ARANGOD"] = null },
    };

    private static string Laptop =>
        Path.Combine(Path.GetDirectoryName(Checkout.GetTestAssembly("Armadillo.Testing.Laptop"))!, "laptop.dll");

    [Fact]
    [Needs("container-engine")]
    public async Task The_laptop_has_no_server_and_sees_nothing_of_the_engine_but_its_API()
    {
        var engine = new Uri(Environment.GetEnvironmentVariable("DOCKER_HOST")!).LocalPath;
        var script = $"ls /usr/lib/postgresql /usr/bin/redis-server {engine} 2>/dev/null; pgrep dockerd; id -u; "
            + "tail -n +3 /proc/net/dev | grep -E 'br-|eth'; curl -s --unix-socket ${DOCKER_HOST#unix://} http://engine/_ping";

        Assert.Equal("501\nOK", await _shell.CheckAsync("dotnet", Laptop, "sh", "-c", script));
    }

    [Fact]
    [Needs("container-engine", "native-emulator", "postgres", "pgbouncer", "redis-server", "mariadbd", "mongod", "rabbitmq-server")]
    public async Task The_first_examples_and_each_kit_work_from_default_images_and_a_warning_is_shown_once()
    {
        var platform = $"linux-{RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant()}";
        await _shell.CheckAsync("bash", "scripts/laptop-images.sh", Path.Combine(AppContext.BaseDirectory, "arangod-emulator", platform));

        var scenarios = Checkout.GetTestAssembly("Armadillo.Testing.Desktop.Scenarios");
        var output = await _shell.CheckAsync("dotnet", Laptop, "dotnet", "test", scenarios);

        Assert.Matches("Failed: +0, Passed: +29, Skipped: +0", output);
        Assert.All(
            ["ArangoDB", "PostgreSQL", "PgBouncer", "MariaDB", "MongoDB", "Redis", "RabbitMQ"],
            product => Assert.Matches($@"the image \S+ \({product} is not installed\).* ready after", output));
        const string Warning = "[ReplicatedShop] The application has never connected to Copy";
        Assert.Single(output.Split('\n'), line => line.Contains(Warning, StringComparison.Ordinal));
    }
}
