using Armadillo.Testing.Containers.Engines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>Errors are reported immediately, with their cause and a solution.</summary>
[Slow]
public sealed class ErrorTests : ContainerTest
{
    [Fact]
    public async Task An_unreachable_engine_is_reported_with_the_source_of_its_address()
    {
        await using var services = new ServiceCollection().AddArmadillo(options =>
        {
            options.RootDirectory = Root;
            options.Containers.Engine = "unix:///nowhere/docker.sock";
        }).BuildServiceProvider();
        var starter = services.GetRequiredService<ITopologyStarter>();

        // Retrying until this timeout would outlast the test.
        var timeout = TimeSpan.FromHours(1);
        var shell = Shell("true").ToInstanceSpec() with { StartTimeout = timeout };
        var spec = new TopologySpec { Name = "unreachable", Instances = [shell], StartTimeout = timeout };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => starter.StartAsync(spec).WaitAsync(TimeSpan.FromMinutes(2)));

        Assert.Contains("engine at unix:///nowhere/docker.sock (option Containers:Engine) does not answer", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("20.10.24+dfsg1", "Docker 20.10.24 can lock up")]
    [InlineData("20.10.21-ce", "Docker 20.10.21 can lock up")]
    [InlineData("20.10.27", "It runs, but hangs")]
    [InlineData("4.3.1", "It runs, but hangs")]
    [InlineData("dev", "It runs, but hangs")]
    public void An_engine_that_hangs_is_explained_by_the_defect_of_its_version(string version, string explanation) =>
        Assert.StartsWith(explanation, EngineError.ExplainHang(version), StringComparison.Ordinal);

    [Fact]
    [Needs("container-engine")]
    public Task A_missing_image_is_reported() =>
        AssertFailsAsync(Shell("true") with { Container = new("armadillo-tests/nothing:1") }, "no image 'armadillo-tests/nothing:1'");

    [Fact]
    [Needs("container-engine")]
    public Task An_image_name_with_capitals_is_refused() =>
        AssertFailsAsync(Shell("true") with { Container = new("Redis:7") }, "does not accept the image name 'Redis:7'");

    [Fact]
    [Needs("container-engine")]
    public Task A_program_missing_from_the_image_is_reported() =>
        AssertFailsAsync(Shell("true") with { Program = "postgres" }, $"Is 'postgres' in the image '{RedisImage}'?");

    [Fact]
    [Needs("container-engine")]
    public Task An_image_without_entry_point_needs_a_program() =>
        AssertFailsAsync(new ServerSpec { Container = new("armadillo-tests/no-entry-point:1") }, "has no entry point: set Program or arguments");

    [Fact]
    [Needs("container-engine")]
    public Task A_memory_limit_that_is_too_small_is_reported() =>
        AssertFailsAsync(Shell("true") with { Container = new(RedisImage) { MemoryBytes = 1000 } }, "Raise ContainerSpec.MemoryBytes");

    [Fact]
    [Needs("container-engine")]
    public Task Published_ports_cannot_be_combined_with_the_host_network() =>
        AssertFailsAsync(new ServerSpec { Container = new(RedisImage, port: 6379) { Network = ContainerNetwork.Host } }, "which the network Host cannot map");

    private async Task AssertFailsAsync(ServerSpec spec, string message)
    {
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(spec));

        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", failure.Message, StringComparison.Ordinal);
    }
}
