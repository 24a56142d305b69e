using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Applications.Tests;

internal static class Series
{
    /// <summary>Starts the fixture as an adapter does for a collection, so that set-ups and the code between tests may use it.</summary>
    public static async Task<TestSeries<TFixture>> StartAsync<TFixture>(Func<TFixture> create, AssemblyRun? run = null)
        where TFixture : ITopologyFixture
    {
        var tests = new TestSeries<TFixture>(create, run);
        await tests.SupplyAsync(tests.Fixture);
        return tests;
    }

    public static async Task SupplyAsync<TFixture>(this TestSeries<TFixture> tests, TFixture fixture)
        where TFixture : ITopologyFixture
    {
        using var entered = tests.Run.Enter();
        await fixture.StartAsync();
    }
}

/// <summary>Collects the warnings that belong to no test.</summary>
internal sealed class RunWarnings : ConcurrentQueue<string>
{
    public AssemblyRun CreateRun() => new(static _ => { }) { Warn = Enqueue };
}

/// <summary>One series for all tests of a class.</summary>
public abstract class SharedShop : IAsyncLifetime
{
    internal TestSeries<ShopDatabase> Tests => field ??= Create();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await Tests.DisposeAsync();

    private protected abstract TestSeries<ShopDatabase> Create();
}
