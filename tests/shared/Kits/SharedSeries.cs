using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>One series for all tests of a class. They change the server only within its tests, so that the reset separates them.</summary>
public sealed class SharedSeries<TFixture> : IAsyncLifetime
    where TFixture : ITopologyFixture, new()
{
    internal TestSeries<TFixture> Tests { get; } = new(static () => new TFixture());

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Tests.DisposeAsync().AsTask();
}
