using Armadillo.Testing.Windows.Server;

namespace Armadillo.Testing.Windows.Scenarios;

public sealed class StopScenarios : Scenario
{
    [Fact]
    public async Task An_application_runs_its_shutdown_handlers_and_leaves_nothing_behind()
    {
        await using var topology = await StartAsync(new ApplicationSpec<WindowsServer>("web") { Readiness = Condition.Http("/") });
        var web = topology["web"];
        using var child = Open(await web.HttpClient.GetStringAsync("/child"));
        var file = Path.Combine(web.Directories.Data, "pack");
        await File.WriteAllTextAsync(file, "read-only");
        File.SetAttributes(file, FileAttributes.ReadOnly);
        Assert.NotNull(await web.MeasureAsync());

        var stop = await web.StopAsync();

        Assert.Equal((true, 0), (stop.IsClean, stop.Exit?.ExitCode));
        Assert.Contains(web.Log.Tail(20), line => line.Text == "the shutdown handler has run");
        Assert.True(child.HasExited);
        await AssertCleanStopAsync(topology);
    }

    [Fact]
    public async Task A_stop_does_not_reach_other_servers()
    {
        await using var topology = await StartAsync(new SystemSpec(Command("wait") with { Name = "idle" }, WebServer()));

        var stop = await topology["idle"].StopAsync();

        Assert.True(stop is { IsClean: true, WasForced: false }, stop.ToString());
        Assert.Equal("ok", await topology["web"].HttpClient.GetStringAsync("/"));
        await AssertCleanStopAsync(topology);
    }

    [Fact]
    public async Task A_kill_is_not_clean_for_a_server_that_must_shut_down_by_itself()
    {
        var spec = Command("wait") with { Stop = new() { Signal = ProcessSignal.Hangup, IsSignalExitClean = false } };
        var topology = await StartAsync(spec);

        var stop = Assert.Single((await topology.StopAsync()).Instances);

        Assert.Equal((false, ProcessSignal.Kill), (stop.IsClean, stop.Exit?.Signal));
    }
}
