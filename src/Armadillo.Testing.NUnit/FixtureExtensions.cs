using Armadillo.Testing.Adapters;
using Armadillo.Testing.NUnit.Running;

namespace Armadillo.Testing;

/// <summary>Starts and stops fixtures in <c>OneTimeSetUp</c> and <c>OneTimeTearDown</c> methods, for example of a <c>SetUpFixture</c>.</summary>
public static class FixtureExtensions
{
    /// <summary>Starts the topology for all tests below the running suite. A second call returns the task of the first.</summary>
    public static Task StartAsync(this ITopologyFixture fixture)
    {
        ArgumentNullException.ThrowIfNull(fixture);
        return TestTree.StartForCurrentTestAsync(fixture, CancellationToken.None);
    }

    /// <summary>Stops the topology. Does nothing when it was never started.</summary>
    public static Task StopAsync(this ITopologyFixture fixture)
    {
        ArgumentNullException.ThrowIfNull(fixture);
        return fixture.StopAsync();
    }
}
