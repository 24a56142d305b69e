using Armadillo.Testing.Processes;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Topologies;

public sealed class TeardownTests() : TestsInDirectory("armadillo-tests-")
{
    [Fact]
    public async Task A_process_is_killed_immediately_when_signals_are_not_supported()
    {
        // As on Windows.
        await using var provider = CreateProvider(new FailingSignalLauncher(signals: new PlatformNotSupportedException("no signals here")));
        var one = Shell("one", "exec sleep 1000") with { Stop = new StopSpec { GracePeriod = TimeSpan.FromHours(1) } };
        await using var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(one));

        var stop = await topology.StopAsync().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.True(stop.IsClean);
        Assert.Equal(ProcessSignal.Kill, Assert.Single(stop.Instances).Exit?.Signal);
    }

    [Fact]
    public async Task Disposing_the_services_reports_every_topology_that_did_not_stop()
    {
        var provider = CreateProvider(new FailingSignalLauncher(kills: new TimeoutException("hangs in the kernel")));
        var starter = provider.GetRequiredService<ITopologyStarter>();
        foreach (var name in new[] { "first", "second" })
        {
            await starter.StartAsync(Topology(Shell("one", "exec sleep 1000")) with { Name = name });
        }

        var failure = await Assert.ThrowsAsync<AggregateException>(() => provider.DisposeAsync().AsTask());

        Assert.Equal(["first", "second"], failure.InnerExceptions.Select(e => e.Message.Split('\'')[1]).Order(StringComparer.Ordinal));
        Assert.All(failure.InnerExceptions, e => Assert.Contains("hangs in the kernel", e.Message, StringComparison.Ordinal));
    }

    private ServiceProvider CreateProvider(IProcessLauncher launcher) => new ServiceCollection()
        .AddSingleton(_ => launcher)
        .AddArmadillo(options => options.RootDirectory = Root)
        .BuildServiceProvider();
}
