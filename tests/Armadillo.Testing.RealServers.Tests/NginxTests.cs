namespace Armadillo.Testing.RealServers.Tests;

public sealed class NginxTests : ServerTest
{
    private static TopologySpec Web(InstanceSpec nginx) => new() { Name = "web", Instances = [nginx] };

    [Fact]
    [Needs("nginx")]
    public async Task It_runs_with_a_generated_configuration_and_stops_cleanly()
    {
        await using var topology = await Starter.StartAsync(Web(Nginx.Server()));
        using var http = new HttpClient { BaseAddress = topology["nginx"].Endpoint };

        Assert.Equal("well\n", await http.GetStringAsync("/health"));
        var stop = await topology.StopAsync();

        Assert.True(stop.IsClean, Describe(stop));
    }

    [Fact]
    [Needs("nginx")]
    public async Task Killing_the_master_ends_its_workers_and_frees_the_port()
    {
        await using var topology = await Starter.StartAsync(Web(Nginx.Server()));
        var nginx = topology["nginx"];
        var workers = RunningProcesses.GetChildren(nginx.ProcessId!.Value);
        await topology.WaitAsync(Condition.When("two workers", (_, _) =>
        {
            workers = RunningProcesses.GetChildren(nginx.ProcessId!.Value);
            return ValueTask.FromResult((workers.Count == 2, $"{workers.Count} workers"));
        }), TimeSpan.FromSeconds(60));

        await nginx.KillAsync();
        Assert.DoesNotContain(workers, RunningProcesses.IsRunning);
        await nginx.RestartAsync();

        using var http = new HttpClient { BaseAddress = nginx.Endpoint };
        Assert.Equal("well\n", await http.GetStringAsync("/health"));
        Assert.Empty(topology.CrashReports.All);
    }

    [Fact]
    [Needs("nginx")]
    public async Task A_configuration_error_is_reported_with_the_servers_message()
    {
        var broken = Nginx.Server() with { Arguments = context => ["-p", context.Self.Directories.Root, "-g", "no_such_directive on;", "-e", "stderr"] };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => Starter.StartAsync(Web(broken)));

        Assert.Contains("no_such_directive", failure.Message, StringComparison.Ordinal);
        Assert.Contains("exit code 1", failure.Message, StringComparison.Ordinal);
    }
}
