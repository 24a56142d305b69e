using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Xunit.Scenarios;

/// <summary>Sets in code only what is not configured elsewhere: armadillo.json chooses the server, the outer suite sets variables.</summary>
public sealed class ConfiguredServer : SingleServerFixture
{
    public SingleServerSpec? Spec { get; private set; }

    protected override SingleServerSpec Configure(SingleServerSpec spec) => Spec = spec with { Authentication = true };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(Configured));
}

public sealed class Configured(ConfiguredServer fixture) : IClassFixture<ConfiguredServer>
{
    [Fact]
    public void The_file_is_read_variables_win_over_it_and_code_over_both()
    {
        var options = fixture.Services.GetRequiredService<IOptions<ArmadilloOptions>>().Value;

        Assert.Equal((321, 3.0), (options.LogLinesInMemory, options.TimeoutMultiplier));
        Assert.True(fixture.Spec!.Arangod!.IsEmulator);
        Assert.Equal((TimeSpan.FromSeconds(50), TimeSpan.FromSeconds(70)), (fixture.Spec.StopGracePeriod, fixture.Spec.StartTimeout));
        Assert.NotNull(fixture.Token);
    }
}
