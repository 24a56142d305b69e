using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Xunit.Scenarios;

public sealed class PassingServer : SingleServerFixture
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with { Arangod = Arangod.Emulator() };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(Passing));
}

public sealed class Passing(PassingServer fixture, ITestOutputHelper output) : IClassFixture<PassingServer>
{
    [Fact]
    public async Task First()
    {
        output.WriteLine($"process {fixture.Server.Instance.LastProcess}");
        Assert.NotNull(await fixture.Server.GetAsync("/_api/version"));

        // In this process no adapter has done it: the fixture has added threads beside those that the test platform blocks.
        ThreadPool.GetMinThreads(out var workers, out _);
        Assert.InRange(workers, Environment.ProcessorCount + 3, int.MaxValue);
    }

    [Fact]
    public async Task Second()
    {
        using var lines = fixture.ForwardTo(output.WriteLine);
        output.WriteLine($"process {fixture.Server.Instance.LastProcess}");
        await fixture.Server.SuspendAsync();
        await fixture.Server.ResumeAsync();
    }
}
