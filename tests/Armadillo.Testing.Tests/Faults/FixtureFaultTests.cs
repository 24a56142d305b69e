using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>Faults that a fixture creates for all of its tests.</summary>
public sealed class FixtureFaultTests
{
    [Fact]
    public async Task A_request_that_does_not_pass_in_time_never_arrives()
    {
        await using var series = new TestSeries<Distant>(static () => new Distant(TimeSpan.FromHours(1)));
        await series.Fixture.StartAsync();
        using var client = await EchoClient.ConnectAsync(series.Fixture["echo"].ClientEndpoint);

        await series.RunAsync(() => client.SendAsync("late"));

        await Assert.Single(series.Fixture.Topology.Faults.Active).HealAsync();
        Assert.False(await client.WorksAsync());
    }

    [Fact]
    public async Task A_connection_survives_when_its_requests_pass_in_time()
    {
        await using var series = new TestSeries<Distant>(static () => new Distant(TimeSpan.FromMilliseconds(50)));
        await series.Fixture.StartAsync();
        using var client = await EchoClient.ConnectAsync(series.Fixture["echo"]);

        await series.RunAsync(() => client.SendAsync("x"));

        Assert.True(await client.WorksAsync());
    }

    [Fact]
    [Slow]
    public async Task The_next_test_finds_a_fault_that_a_test_has_ended()
    {
        await using var series = new TestSeries<Distant>(static () => new Distant(TimeSpan.FromMilliseconds(50)));

        var output = await series.RunAsync(() => series.Fixture.Topology.Faults.Active[0].HealAsync());

        await series.RunAsync(() => Assert.Single(series.Fixture.Topology.Faults.Active));
        Assert.Contains("a fault of the fixture has ended", output, StringComparison.Ordinal);
    }

    [AllowLinkFaults]
    private sealed class Distant(TimeSpan delay) : SystemFixture(EchoClient.Server)
    {
        protected override void ConfigureServices(IServiceCollection services) => QuietFixtures.Configure(services);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Topology.Faults.DelayAsync(this["echo"].Connections.Requests(), delay, cancellationToken: cancellationToken);
    }
}
