using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Runs the servers of an <see cref="IFixtureWrapper"/> as a system, with the name and the attributes of that wrapper. No equal fixture
/// shares them.
/// </summary>
/// <param name="wrapper">The object that tests and adapters know.</param>
/// <param name="servers">The servers, each with a unique name.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class WrappedFixture(IFixtureWrapper wrapper, IReadOnlyList<ITopologySpec> servers) : TopologyFixture<SystemSpec>(wrapper)
{
    /// <summary>Makes the wrapper known to the run. Call this as soon as <see cref="IFixtureWrapper.Wrapped"/> has its value.</summary>
    public void Register() => Access.Host.Register();

    /// <summary>Lets tests fail with this sentence where they would need fresh servers.</summary>
    protected void ForbidReplacement(string obstacle) => Access.GetTestBed().ForbidReplacement(obstacle);

    /// <inheritdoc/>
    protected sealed override SystemSpec CreateSpec(IServiceProvider services) => SystemSettings.Apply(services, new SystemSpec(servers));

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services)
    {
        var system = new SystemSpec(servers);
        SystemSettings.AddSections(services, system);
        ((ITopologySpec)system).AddServices(services);
    }
}
