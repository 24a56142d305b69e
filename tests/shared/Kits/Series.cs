using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Tests.Baselines;

internal static class Series
{
    /// <summary>Starts the fixture as an adapter does, so that set-ups and the code before the first test may use it.</summary>
    public static async Task<TestSeries<TFixture>> StartAsync<TFixture>(Func<TFixture> create)
        where TFixture : ITopologyFixture
    {
        var tests = new TestSeries<TFixture>(create);
        using var entered = tests.Run.Enter();
        await tests.Fixture.StartAsync();
        return tests;
    }
}
