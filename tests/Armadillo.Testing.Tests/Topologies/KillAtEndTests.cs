using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class KillAtEndTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("armadillo-kill-");

    private static InstanceSpec Server => Shell("server", "sleep 1000 & echo ready; wait") with
    {
        Readiness = Condition.LogLine("ready"),
        Stop = new StopSpec { MayKillAtEnd = true },
    };

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task A_server_is_killed_only_where_nothing_depends_on_its_shutdown()
    {
        var instrumented = Path.Combine(_directory.FullName, "sh");

        // Another process writes the file, so that no child of this one inherits a descriptor that would keep it from running.
        await Process.RunAsync("/bin/sh", ["-c", "cp /bin/sh \"$0\" && echo GCOV_PREFIX >> \"$0\"", instrumented]);
        await using var services = CreateServices(Retention.Delete);
        var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(Topology(
            Server,
            Server with { Name = "ordinary", Stop = new StopSpec() },
            Server with { Name = "instrumented", Program = instrumented },
            Server with { Name = "checked", ForbiddenLogTexts = ["leak"] },
            (Server with { Name = "wrapped" }).WithWrapper(new LaunchWrapper { Program = "env" }),
            Server with { Name = "stopped" }));
        await topology["stopped"].StopAsync();

        var stop = await topology.StopAsync();

        Assert.True(stop.IsClean);
        Assert.Equal(ProcessSignal.Kill, topology["server"].LastExit?.Signal);
        Assert.All(topology.Instances.Skip(1), instance => Assert.Equal(ProcessSignal.Terminate, instance.LastExit?.Signal));
    }

    [Theory]
    [InlineData(Retention.Keep, false)]
    [InlineData(Retention.DeleteWhenClean, true)]
    public async Task A_kept_directory_costs_a_shutdown_only_if_the_user_has_asked_for_it(Retention retention, bool isKilled)
    {
        await using var services = CreateServices(retention);
        var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(Topology(Server));
        topology.Workspace.Keep("a test failed");

        await topology.StopAsync();

        Assert.Equal(isKilled ? ProcessSignal.Kill : ProcessSignal.Terminate, topology["server"].LastExit?.Signal);
    }

    private ServiceProvider CreateServices(Retention retention) => new ServiceCollection()
        .AddArmadillo(options => (options.Retention, options.RootDirectory) = (retention, _directory.FullName)).BuildServiceProvider();
}
