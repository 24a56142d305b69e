using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Xunit.Scenarios;

public sealed class ServerThatCannotStart : SingleServerFixture
{
    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with
    {
        Arangod = Arangod.Emulator(),
        Options = StartupOptions.None.With("emulator.exit-during-start", "28"),
    };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(FailingStart));
}

public sealed class FailingStart(ServerThatCannotStart fixture) : IClassFixture<ServerThatCannotStart>
{
    [Fact]
    public void First() => Assert.NotNull(fixture.Server);

    [Fact]
    public void Second() => Assert.NotNull(fixture.Server);
}
