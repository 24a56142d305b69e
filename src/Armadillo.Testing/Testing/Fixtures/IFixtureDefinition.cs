using Armadillo.Testing.Adapters;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>What the class of a fixture says about its topology. A <see cref="TopologyFixture{TSpec}"/> without its type of spec.</summary>
internal interface IFixtureDefinition
{
    /// <summary>The object that tests and adapters know, which is the wrapper of a <see cref="WrappedFixture"/>.</summary>
    ITopologyFixture Fixture { get; }

    string Name => Fixture.GetType().Name;

    /// <exception cref="InvalidOperationException">The fixture has set both forms of the property.</exception>
    ApplicationSource? BaselineApplication { get; }

    bool TestsShareData { get; }

    bool ObserveConnections { get; }

    /// <summary>The arguments of the fixture's calls of <c>AllowForeignServer</c>.</summary>
    IReadOnlyList<string> AllowedServers { get; }

    /// <inheritdoc cref="ITopologySpec.SharesEqualServers"/>
    bool SharesEqualServers { get; }

    /// <summary>Whether the class overrides <c>OnStartedAsync</c>.</summary>
    bool CreatesData { get; }

    /// <summary>Returns the specs of its servers as far as they are known without <c>Configure</c>.</summary>
    IEnumerable<ITopologySpec> ListKnownSpecs();

    /// <summary>Adds the services that every fixture with this type of spec has.</summary>
    void AddDefaultServices(IServiceCollection services);

    /// <summary>Adds the services that depend on the fixture, such as the kits of a system.</summary>
    void AddKitServices(IServiceCollection services);

    void ConfigureServices(IServiceCollection services);

    ITopologySpec CreateSpec(IServiceProvider services);

    Task OnStartedAsync(CancellationToken cancellationToken);

    /// <summary>Returns the fixture's override of <c>OnResetAsync</c>; null if it has none.</summary>
    Func<CancellationToken, Task>? FindOnResetAsync();
}
