using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>Gives each fixture its own root directory below the one that the outer suite inspects.</summary>
internal static class ScenarioRoot
{
    public static void Use(IServiceCollection services, string scenario)
    {
        var root = Environment.GetEnvironmentVariable("SCENARIO_ROOT")
            ?? throw new InvalidOperationException("These scenarios are run by an outer suite, which sets SCENARIO_ROOT.");
        services.Configure<ArmadilloOptions>(options =>
        {
            options.RootDirectory = Directory.CreateDirectory(Path.Combine(root, scenario)).FullName;

            // Each cancelled test would dump the test host, which takes longer than all the tests. The core's tests cover stacks.
            options.Crashes.StackTimeout = TimeSpan.Zero;
        });
    }

    /// <summary>Does the same for a fixture whose servers must stop when its adapter disposes it, and not at the end of the run.</summary>
    public static void UseWithOwnServers(IServiceCollection services, string scenario)
    {
        Use(services, scenario);
        services.Configure<TestOptions>(options => options.Sharing = TopologySharing.Fixture);
    }
}
