namespace Armadillo.Testing.Containers.Tests;

/// <summary>How the exit of a server in a container is reported.</summary>
public sealed class ExitTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task Exit_code_137_is_not_mistaken_for_a_signal() => Assert.Equal(137, (await CrashAsync(Shell("exit 137"))).Exit.ExitCode);

    [Fact]
    [Needs("container-engine")]
    public async Task A_signal_sent_inside_the_container_is_reported_as_a_signal()
    {
        Assert.Equal(ProcessSignal.Kill, (await CrashAsync(Shell("kill -KILL $$"))).Exit.Signal);
        Assert.Equal(ProcessSignal.SegmentationFault, (await CrashAsync(Shell("kill -SEGV $$"))).Exit.Signal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Exceeding_the_memory_limit_is_reported_as_out_of_memory()
    {
        // tail keeps everything in memory until a line ends.
        var crash = await CrashAsync(new ServerSpec { Container = new(RedisImage) { MemoryBytes = 16 << 20 }, Program = "tail", Arguments = ["/dev/zero"] });

        Assert.True(crash.Exit.IsOutOfMemory);
        Assert.Equal("killed by SIGKILL, out of memory", crash.Exit.ToString());
        Assert.Equal("the container reached its memory limit", crash.Meaning);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task KillAsync_is_not_reported_as_a_crash()
    {
        await using var topology = await Starter.StartAsync(Shell("sleep 1000"));

        await topology.Instances[0].KillAsync();

        Assert.Equal(ProcessSignal.Kill, topology.Instances[0].LastExit!.Signal);
        Assert.Empty(topology.CrashReports.All);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_crash_report_contains_the_last_log_lines()
    {
        var crash = await CrashAsync(Shell("echo first; echo 'the last words' >&2; exit 3"));

        Assert.Contains(crash.LastLines, line => line.Text == "first");
        Assert.Contains(crash.LastLines, line => line.Text == "the last words");
        Assert.Contains($"docker run --rm --network host --entrypoint sh {RedisImage} -c", crash.CommandLine, StringComparison.Ordinal);
    }

    /// <summary>Runs a program that should exit with code 0, so that a crash at any time fails the start.</summary>
    private async Task<CrashReport> CrashAsync(ServerSpec spec)
    {
        var topology = new TopologySpec { Name = "crash", Instances = [spec.ToInstanceSpec() with { RunsToCompletion = true }] };
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(topology));
        return Assert.IsType<InstanceCrashedException>(Assert.Single(failure.Problems)).Report;
    }
}
