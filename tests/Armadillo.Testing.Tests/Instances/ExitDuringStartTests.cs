using Armadillo.Testing.Processes;
using Armadillo.Testing.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Instances;

public sealed class ExitDuringStartTests() : TestsInDirectory("armadillo-tests-")
{
    [Fact]
    public async Task A_program_that_left_before_its_child_was_ready_has_not_started()
    {
        await using var provider = new ServiceCollection()
            .AddSingleton<IProcessLauncher>(_ => new LateExitLauncher(TimeSpan.FromMilliseconds(300)))
            .AddArmadillo(options => options.RootDirectory = Root)
            .BuildServiceProvider();
        var one = Shell("one", "(while kill -0 $$; do :; done; echo ready) 2>&1 & exit 0") with { Readiness = Condition.LogLine("^ready$") };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => provider.GetRequiredService<ITopologyStarter>().StartAsync(Topology(one)));

        Assert.Contains("crashed: exit code 0", failure.Message, StringComparison.Ordinal);
    }
}
