using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Xunit.Scenarios;

public sealed class ServerThatDoesNotStop : SingleServerFixture
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with
    {
        Arangod = Arangod.Emulator(),
        Options = StartupOptions.None.With("emulator.ignore-sigterm", "true"),
        StopGracePeriod = TimeSpan.FromMilliseconds(100),
    };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(UncleanStop));
}

public sealed class UncleanStop(ServerThatDoesNotStop fixture) : IClassFixture<ServerThatDoesNotStop>
{
    [Fact]
    public void Passes() => Assert.NotNull(fixture.Server);
}
