using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>A server that opens five more files for each signal and keeps them open.</summary>
public sealed class LeakingServer() : ServerFixture(
    "bash", "-c", "trap 'for i in 1 2 3 4 5; do exec {{file}}</dev/null; done; echo opened' USR1; exec {{never}}<> <(:); echo up; while :; do read -t 1 -u $never; done")
{
    protected override ServerSpec Configure(ServerSpec spec) => spec with { Readiness = Condition.LogLine("^up$") };

    protected override void ConfigureServices(IServiceCollection services)
    {
        ScenarioRoot.Use(services, nameof(LeakingServer));
        services.Configure<TestOptions>(options => options.MaxNewDescriptorsPerClass = 7);
    }
}

/// <summary>Each test leaks too little to be noticed by itself.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Leaking(LeakingServer fixture)
{
    [Test]
    public Task A_is_not_counted() => LeakAsync();

    [Test]
    public Task B_stays_below_the_limit() => LeakAsync();

    [Test]
    public Task C_exceeds_the_limit() => LeakAsync();

    [Test]
    public Task D_is_compared_with_the_one_before() => LeakAsync();

    private async Task LeakAsync()
    {
        var opened = fixture.Server.NewLogLine("^opened$");
        await fixture.Server.SignalAsync(new ProcessSignal(10));
        await fixture.Topology.WaitAsync(opened, fixture.Server, TimeSpan.FromSeconds(30));
    }
}
